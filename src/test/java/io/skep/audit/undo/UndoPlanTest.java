package io.skep.audit.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.Automatic.Kind;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.model.ServiceId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.World;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What automation does after a change is no conflict, and is not taken back with it. */
final class UndoPlanTest {
  private static final ServiceSpec PLAIN = Specs.service("web", 2).withImage("app:1");
  private static final ServiceSpec AUTOSCALED = autoscaled(PLAIN, 9);
  private static final String OLD = "@sha256:" + "a".repeat(64);
  private static final String NEW = "@sha256:" + "b".repeat(64);

  private final World world = new World();

  @Test
  void anUpdateIsTakenBackAtTheAutoscalersReplicas() {
    send(new CreateService(AUTOSCALED));
    LoggedEvent update = edit(scaled(AUTOSCALED, 3).withImage("app:2"));
    LoggedEvent scaling = automatic(Kind.SCALING, scaled(spec(), 7));
    assertThat(undo(update)).containsExactly("UPDATE image app:2 -> app:1");
    assertThat(undo(scaling, update)).containsExactly("UPDATE image app:2 -> app:1");
    assertThat(undo(scaling)).isEmpty();
  }

  @Test
  void aScalingByHandIsTakenBackUntilTheAutoscalerHasActed() {
    send(new CreateService(AUTOSCALED));
    LoggedEvent byHand = edit(scaled(AUTOSCALED, 5));
    assertThat(undo(byHand)).containsExactly("UPDATE replicas 5 -> 2");
    automatic(Kind.SCALING, scaled(spec(), 7));
    assertThat(undo(byHand)).isEmpty();
  }

  @Test
  void withAutoscalingItsReplicasGo() {
    send(new CreateService(PLAIN));
    LoggedEvent began = edit(AUTOSCALED);
    automatic(Kind.SCALING, scaled(spec(), 7));
    assertThat(plan(began).conflicts()).isEmpty();
    assertThat(plan(began).steps()).extracting(UndoPlan.Step::spec).containsExactly(PLAIN);
  }

  @Test
  void theReplicasKeepToTheBoundsThatComeBack() {
    send(new CreateService(autoscaled(PLAIN, 4)));
    LoggedEvent raised = edit(AUTOSCALED);
    automatic(Kind.SCALING, scaled(spec(), 7));
    assertThat(plan(raised).steps())
        .extracting(UndoPlan.Step::spec)
        .containsExactly(scaled(autoscaled(PLAIN, 4), 4));
  }

  @Test
  void aServiceThatOnlyAutomationHasChangedIsRemoved() {
    LoggedEvent created = send(new CreateService(tracked(AUTOSCALED.withImage("app:1" + OLD))));
    automatic(Kind.SCALING, scaled(spec(), 7));
    automatic(Kind.IMAGE, spec().withImage("app:1" + NEW));
    automatic(Kind.REBALANCE, RebalanceLabel.set(spec(), 4, List.of(1L)));
    assertThat(undo(created)).containsExactly("REMOVE ");
    edit(spec().withImage("app:2"));
    assertThat(undo(created)).singleElement().asString().contains("was changed since: image");
  }

  @Test
  void aNewDigestStaysUnlessItsTagIsTakenBack() {
    send(new CreateService(tracked(PLAIN)));
    LoggedEvent tag = edit(spec().withImage("app:2" + OLD));
    LoggedEvent label = edit(spec().withLabel("a", "b"));
    automatic(Kind.IMAGE, spec().withImage("app:2" + NEW));
    assertThat(undo(label)).containsExactly("UPDATE label a b -> (none)");
    assertThat(undo(tag)).containsExactly("UPDATE image app:2 -> app:1");
  }

  @Test
  void runsAreNeitherTakenBackNorRepeated() {
    ServiceMode job = new ServiceMode(null, null, new ReplicatedJob(1L, 1L), null);
    send(new CreateService(PLAIN.withMode(job).withLabel("io.skep.cron", "* * * * *")));
    LoggedEvent forced = edit(spec().withTaskTemplate(spec().taskTemplate().withForceUpdate(1)));
    LoggedEvent run =
        send(
            new ChangeAutomatically(
                Kind.RUN, spec(), revision(), 0, "due", Instant.parse("2100-01-01T00:00:00Z")));
    assertThat(undo(run, forced)).isEmpty();
  }

  /** Its revisions begin anew, so the mark would move its tasks at later updates. */
  @Test
  void aServiceComesBackWithoutTheMarkOfARebalance() {
    send(new CreateService(PLAIN));
    automatic(Kind.REBALANCE, RebalanceLabel.set(PLAIN, 2, List.of(1L)));
    assertThat(plan(send(new RemoveService())).steps())
        .extracting(UndoPlan.Step::spec)
        .containsExactly(PLAIN);
  }

  private static ServiceSpec autoscaled(ServiceSpec spec, int most) {
    return spec.withLabel("io.skep.autoscale.min", "2")
        .withLabel("io.skep.autoscale.max", Integer.toString(most))
        .withLabel("io.skep.autoscale.cpu", "50");
  }

  private static ServiceSpec tracked(ServiceSpec spec) {
    return spec.withLabel("io.skep.image.track", "5m");
  }

  private static ServiceSpec scaled(ServiceSpec spec, long replicas) {
    return spec.withMode(new ServiceMode(new Replicated(replicas), null, null, null));
  }

  private ServiceSpec spec() {
    return world.services().get(new ServiceId("s1")).spec();
  }

  private long revision() {
    return world.services().get(new ServiceId("s1")).revision();
  }

  private LoggedEvent edit(ServiceSpec next) {
    return send(new UpdateService(next, revision(), null, UpdateService.Source.EDITED));
  }

  private LoggedEvent automatic(Kind kind, ServiceSpec next) {
    return send(new ChangeAutomatically(kind, next, revision(), 0, "test"));
  }

  private LoggedEvent send(ServiceCommand command) {
    int before = world.log().size();
    return world.service("s1", command).log().get(before);
  }

  private UndoPlan plan(LoggedEvent... newestFirst) {
    return UndoPlan.of(
        Stream.of(newestFirst),
        index ->
            SwarmView.empty()
                .applyAll(world.log().stream().filter(each -> each.index() < index).toList()),
        world.view(),
        world.view(),
        SecretMasking.ON);
  }

  /** Returns the conflicts and the steps. */
  private List<String> undo(LoggedEvent... newestFirst) {
    UndoPlan plan = plan(newestFirst);
    return Stream.concat(
            plan.conflicts().stream(),
            plan.steps().stream().map(step -> step.action() + " " + step.describeChanges()))
        .toList();
  }
}
