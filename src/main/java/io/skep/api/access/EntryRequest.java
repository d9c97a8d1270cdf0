package io.skep.api.access;

import io.skep.access.Action;
import io.skep.access.Needs;
import io.skep.access.Verb;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.run.RunRoutes;
import io.skep.entity.service.Service;
import io.skep.model.OneOff;
import io.skep.model.display.Masking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.orchestrator.oneoff.RunRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What a request for a task's container, or for a new one-off task, needs beyond its verb.
 *
 * @param detail what it would do, for a second person
 * @param outcome what an approval is for; empty if that is the body
 */
record EntryRequest(List<Action> actions, String detail, String outcome) {
  static EntryRequest ofContainer(
      IncomingRequest request,
      RouteRule rule,
      TaskContainer container,
      Map<String, String> labels,
      ViewReferences references)
      throws IOException {
    ExecConfig exec = rule.operation().equals("exec") ? ExecConfig.of(request) : null;
    String detail =
        (exec == null ? request.target().rawQuery() : AskedChanges.of(exec))
            + (rule.method().equals("PUT") ? ", with any content" : "");
    ServiceSpec service =
        references
            .view()
            .service(OneOff.owner(container.task().serviceId()))
            .map(each -> each.value().spec())
            .orElse(null);
    boolean extended = exec != null && exec.privileged();
    return new EntryRequest(
        rule.verbs().contains(Verb.EXEC)
            ? Needs.toEnter(service, container.task().spec(), labels, extended, references)
            : List.of(),
        detail,
        "");
  }

  /** A run needs what entering a task of the service does, and holds only for the judged spec. */
  static EntryRequest ofRun(IncomingRequest request, Labelled found, ViewReferences references)
      throws IOException {
    RunRequest run = RunRoutes.read(request.json());
    Service service = ObjectLookup.service(references.view(), found.id()).value();
    TaskSpec task = Objects.requireNonNull(service.spec().taskTemplate());
    request.replaceQuery(
        request.query().flag("dryRun") ? "dryRun=true" : "version=" + service.revision());
    return new EntryRequest(
        Needs.toEnter(service.spec(), task, found.labels(), false, references),
        Masking.ON.commandLine(run.cmd()) + (run.details().isEmpty() ? "" : " " + run.details()),
        Json.line(List.of(run.cmd(), run.env(), run.details(), task)).utf8String());
  }
}
