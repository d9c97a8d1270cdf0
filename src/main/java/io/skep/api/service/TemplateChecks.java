package io.skep.api.service;

import io.skep.model.Rejection;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.template.SpecTemplates;
import io.skep.model.template.TaskContext;
import io.skep.model.template.TemplateException;
import java.util.Optional;

/** Checks the Go templates in a service's spec, which a task's node expands later. */
final class TemplateChecks {
  private TemplateChecks() {}

  static Optional<SpecFault> firstError(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    ContainerSpec container = task == null ? null : task.containerSpec();
    if (container == null) {
      return Optional.empty();
    }
    try {
      SpecTemplates.expand(container, TaskContext.SAMPLE);
      return Optional.empty();
    } catch (TemplateException e) {
      return Optional.of(SpecFault.ofManager(Rejection.Code.INVALID_ARGUMENT, e.message()));
    }
  }
}
