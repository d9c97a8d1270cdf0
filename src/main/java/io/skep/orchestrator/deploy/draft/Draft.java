package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.model.Immutable;
import io.skep.model.Sha256;
import io.skep.model.spec.Autoscaling;
import io.skep.model.stack.StackInterpretation;
import io.skep.model.stack.StackSpec;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A deployment that has been planned but not started. A service step's {@code fallback} is the
 * version that a rollback restores if the service's current one belongs to a paused update.
 *
 * @param view the swarm's state plus the networks, secrets, configs and volumes the draft creates
 * @param comparedObjects the existing secrets and configs whose content was compared with the
 *     stack's
 * @param problems why the deployment cannot start; the changes then omit the affected objects
 * @param interpretation whether the files were read as Compose or stack files; null without files
 */
public record Draft(
    DeploymentSpec spec,
    StackChanges changes,
    SwarmView view,
    List<SharedObject> comparedObjects,
    List<String> warnings,
    List<String> problems,
    @Nullable StackInterpretation interpretation) {
  private static final int FINGERPRINT_BYTES = 16;

  public Draft(
      DeploymentSpec spec,
      StackChanges changes,
      SwarmView view,
      List<SharedObject> comparedObjects,
      List<String> warnings,
      List<String> problems) {
    this(spec, changes, view, comparedObjects, warnings, problems, null);
  }

  Draft withoutWarnings(Predicate<String> warning) {
    return new Draft(
        spec,
        changes,
        view,
        comparedObjects,
        warnings.stream().filter(warning.negate()).toList(),
        problems,
        interpretation);
  }

  /** Returns the event that starts the deployment, with the labels common to all its services. */
  public DeploymentStarted startEvent() {
    Map<String, String> common =
        changes.services().stream()
            .flatMap(
                step ->
                    Stream.concat(
                        step.specs(),
                        view.service(step.id()).map(each -> each.value().spec()).stream()))
            .<Map<String, String>>map(each -> new TreeMap<>(Immutable.sortedOrEmpty(each.labels())))
            .reduce(
                (one, other) -> {
                  one.entrySet().retainAll(other.entrySet());
                  return one;
                })
            .orElse(Map.of(StackSpec.NAMESPACE, spec.stack()));
    return new DeploymentStarted(spec, common, changes);
  }

  /**
   * Returns a hash of the changes, to verify that what runs is what was shown and approved. It
   * ignores the IDs of new objects, the content of secrets and configs, and autoscaling.
   */
  public String fingerprint() {
    List<String> lines = new ArrayList<>(problems);
    changes.networks().forEach(each -> lines.add(each.toString()));
    changes.payloads().forEach(each -> lines.add(each.toString())); // secrets and configs
    changes.volumes().forEach(each -> lines.add(each.spec().toString()));
    changes.removals().forEach(each -> lines.add(each.toString()));
    changes.stops().forEach(each -> lines.add("stop " + each)); // Compose containers
    changes.starts().forEach(each -> lines.add("start " + each));
    for (ServiceStep step : changes.services()) {
      lines.add(step.action() + " " + step.name() + " " + step.dependencies());
      Stream.concat(step.specs(), Stream.ofNullable(step.fallback()).map(ServiceStep.Version::spec))
          .forEach(
              each ->
                  lines.add(
                      (Autoscaling.isRequested(each) ? each.withMode(null) : each).toString()));
    }
    String text = String.join("\n", lines);
    for (SharedObject object : changes.objectsToCreate()) {
      text = text.replace(object.id(), object.kindAndName());
    }
    return HexFormat.of().formatHex(Sha256.of(text), 0, FINGERPRINT_BYTES);
  }
}
