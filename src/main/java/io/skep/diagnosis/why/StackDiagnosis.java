package io.skep.diagnosis.why;

import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.NamedObject;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.entity.deployment.Deployment;
import io.skep.model.DeploymentId;
import io.skep.model.ServiceId;
import io.skep.model.stack.StackSpec;
import io.skep.state.LoggedEvent;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Answers {@code skep why} for a stack, by its least healthy service that the client may read. */
public final class StackDiagnosis {
  private static final int MAX_OTHER_SERVICES = 5;

  private final WhyContext context;
  private final String name;
  private final SortedMap<String, ServiceId> ids = new TreeMap<>();
  private final SortedMap<String, HealthVerdict> verdicts = new TreeMap<>();

  private StackDiagnosis(WhyContext context, String name) {
    this.context = context;
    this.name = name;
    for (ServiceId id : context.view().services().keySet()) {
      context
          .readableService(id)
          .filter(it -> it.spec().label(StackSpec.NAMESPACE).filter(name::equals).isPresent())
          .ifPresent(it -> ids.put(it.name(), id));
    }
    ids.forEach((service, id) -> verdicts.put(service, context.verdict(id)));
  }

  /** Empty if there is no such stack, or {@code other}, an object of that name, answers better. */
  public static Optional<Diagnosis> of(
      WhyContext context, String name, Optional<NamedObject> other) {
    StackDiagnosis stack = new StackDiagnosis(context, name);
    return stack.ids.isEmpty() || other.filter(stack::isBetterAnswer).isPresent()
        ? Optional.empty()
        : stack.diagnose(other.flatMap(stack::deploymentFailure).orElse(""));
  }

  /**
   * Whether the other object is the better answer. It is, unless it is a deployment that has ended
   * and a service has been changed, stopped or become unhealthy since.
   */
  private boolean isBetterAnswer(NamedObject other) {
    if (other.isRemoved() || !other.name().equals(name)) {
      return false;
    }
    Deployment deployment =
        context.view().shared().deployments().get(new DeploymentId(other.id())).orElse(null);
    if (deployment == null || !deployment.state().hasEnded()) {
      return true;
    }
    return verdicts.values().stream()
            .noneMatch(
                each ->
                    each.isStopped()
                        || (each.needsAttention() && !each.code().equals("rolled-back")))
        && isLatestChange(other);
  }

  private Optional<String> deploymentFailure(NamedObject deployment) {
    return context
        .view()
        .shared()
        .deployments()
        .get(new DeploymentId(deployment.id()))
        .filter(it -> it.spec().stack().equals(name) && isLatestChange(deployment))
        .map(Deployment::failure)
        .map(it -> "; its last deployment has failed: " + it.reason());
  }

  /** Whether no service has a later revision that a rollback would revert. */
  private boolean isLatestChange(NamedObject deployment) {
    return ids.values().stream()
        .flatMap(id -> context.revisions(id).flatMap(all -> all.get(all.newest())).stream())
        .noneMatch(
            newest -> newest.changesApplication() && newest.index() > deployment.lastIndex());
  }

  private Optional<Diagnosis> diagnose(String reasonSuffix) {
    HealthVerdict verdict = HealthVerdict.ofStack(verdicts);
    String worst =
        Collections.min(
                verdicts.entrySet(),
                Comparator.comparing(
                        (Map.Entry<String, HealthVerdict> each) -> each.getValue().state())
                    .thenComparing(each -> !each.getValue().isStopped()))
            .getKey();
    ServiceId id = Objects.requireNonNull(ids.get(worst));
    List<LoggedEvent> chain = // the events that led to the service's state
        context.visible(
            new CauseChain(context.history()).chain(context.view(), "service", id.value()));
    if (chain.isEmpty()) {
      return Optional.empty();
    }
    Diagnosis worstDiagnosis = new Diagnostician(context).ofService(id, chain);
    Stream<String> others =
        verdicts.entrySet().stream()
            .filter(each -> each.getValue().needsAttention() && !each.getKey().equals(worst))
            .limit(MAX_OTHER_SERVICES)
            .map(each -> "skep why " + each.getKey());
    return Optional.of(
        new Diagnosis(
            new CauseReport(
                "stack " + name,
                "",
                verdict.reason() + reasonSuffix,
                worstDiagnosis.report().causes()),
            chain,
            verdict,
            verdicts.values().stream().anyMatch(HealthVerdict::isStopped)
                    && !verdict.needsAttention()
                    && verdict.state() != HealthVerdict.State.CHANGING
                ? List.of("skep start " + ShellWords.quoted(name))
                : Stream.concat(others, worstDiagnosis.nextCommands().stream()).toList()));
  }
}
