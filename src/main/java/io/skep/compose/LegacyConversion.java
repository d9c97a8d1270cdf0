package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackService;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Converts a Compose file a second time, with the rules of Skep 0.4.0, for the services that were
 * deployed with those rules, so that an upgrade does not restart unchanged services.
 */
final class LegacyConversion {
  private LegacyConversion() {}

  /**
   * Returns the services with their 0.4.0 spec as {@link StackService#legacySpec}. A service with a
   * key that 0.4.0 refuses gets no such spec, because it must have been edited since.
   */
  static List<StackService> withLegacySpecs(
      List<StackService> services, Project project, JsonNode model) {
    List<Value> declared = project.model().get("services").entries();
    if (!project.usesSkep05Rules() // not a Compose file converted by the 0.5.0 rules
        || declared.stream().noneMatch(each -> hasLegacyRules(project, each))) {
      return services;
    }
    // The second conversion has its own findings, in which keys unknown to 0.4.0 are errors.
    Findings findings = new Findings();
    Project legacy =
        new Project(
            project.stack(),
            new Value(model, findings),
            project.format(),
            project.deployed(),
            Rules.V0_4);
    List<StackService> converted = new Services(legacy, new Networks(legacy)).read();
    legacy
        .model()
        .get("services")
        .forEachUnread((key, siblingKeys) -> UnsupportedKeys.report(legacy, key, siblingKeys));
    List<StackService> all = new ArrayList<>(services);
    for (int i = 0; i < all.size(); i++) {
      Value service = declared.get(i);
      if (hasLegacyRules(project, service)
          && !findings.hasErrorBelow("services." + service.key())) {
        ServiceSpec spec = all.get(i).spec();
        ServiceSpec legacySpec = converted.get(i).spec();
        all.set(i, new StackService(spec, all.get(i).dependencies(), legacySpec));
        if (!Objects.equals(spec.taskTemplate(), legacySpec.taskTemplate())
            || !Objects.equals(spec.endpointSpec(), legacySpec.endpointSpec())) {
          service.warnHarmless(
              "keeps what Skep 0.4.0 made of its keys, until a change replaces its tasks");
        }
      }
    }
    return all;
  }

  private static boolean hasLegacyRules(Project project, Value service) {
    return project
        .deployedSpec(service)
        .filter(ComposeService::isOfComposeFile)
        .filter(spec -> Rules.of(spec) == Rules.V0_4)
        .isPresent();
  }
}
