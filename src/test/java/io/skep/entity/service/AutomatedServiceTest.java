package io.skep.entity.service;

import static io.skep.testdata.AutomatedServices.forced;
import static io.skep.testdata.AutomatedServices.job;
import static io.skep.testdata.AutomatedServices.scaled;
import static io.skep.testdata.AutomatedServices.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.Automatic.Kind;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.InOldFormat;
import io.skep.entity.service.ServiceCommand.RollBackFailedUpdate;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.UpdateService.Source;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Sealed;
import io.skep.model.spec.Placement;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.Platform;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a user's commands mean for a service with automation. */
final class AutomatedServiceTest {
  private static final UpdateStatus BACK = new UpdateStatus("rollback_started", null, null, "");
  private static final UpdateStatus PAUSED = new UpdateStatus("paused", null, null, "");
  private static final ServiceSpec TRACKED =
      Specs.service("web", 1).withImage("app:1").withLabel("io.skep.image.track", "1h");

  private final ServiceDecider decider = new ServiceDecider("s1");
  private final Life<ServiceCommand, ServiceEvent, Service> life = new Life<>(decider);

  private Service now() {
    return life.state();
  }

  private long replicas() {
    return now().spec().replicas().orElseThrow();
  }

  private UpdateService deploy(ServiceSpec spec) {
    return new UpdateService(spec, now().revision(), now().registryAuth());
  }

  private UpdateService edit(ServiceSpec spec) {
    return new UpdateService(spec, now().revision(), now().registryAuth(), Source.EDITED);
  }

  private ChangeAutomatically automatic(Kind kind, ServiceSpec spec) {
    return new ChangeAutomatically(kind, spec, now().revision(), 1, "a test");
  }

  private void autoscale(long replicas) {
    life.tell(automatic(Kind.SCALING, withReplicas(now().spec(), replicas)));
  }

  private void run() {
    life.tell(automatic(Kind.RUN, now().spec()));
  }

  private void rollBack() {
    life.tell(new RollBackService(now().revision(), BACK));
  }

  @ParameterizedTest
  @CsvSource({",2", "1,2", "3,3", "9,6", "0,0"})
  void theBoundsHoldFromTheStartExceptForZero(Long named, long replicas) {
    life.tell(new CreateService(scaled(named)));
    assertThat(replicas()).isEqualTo(replicas);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(longs = {1, 3, 9})
  void aDeployKeepsTheAutoscalersReplicasUnlessItAsksForOthers(Long named) {
    life.tell(new CreateService(scaled(named)));
    autoscale(4);
    assertThat(life.ask(deploy(scaled(named)))).isEqualTo(Decision.noChange());

    life.tell(deploy(scaled(named).withImage("app:2")));
    assertThat(replicas()).isEqualTo(4);
    life.tell(deploy(scaled(5L).withImage("app:2")));
    assertThat(replicas()).isEqualTo(5);
    life.tell(deploy(scaled(5L).withLabel("io.skep.autoscale.max", "3")));
    assertThat(replicas()).isEqualTo(3);
  }

  @Test
  void declaringThePresentReplicasIsRememberedWithoutARevision() {
    life.tell(new CreateService(scaled(2L)));
    autoscale(4);
    life.tell(deploy(scaled(4L)));
    assertThat(now().revision()).isEqualTo(2);
    autoscale(6);
    assertThat(life.ask(deploy(scaled(4L)))).isEqualTo(Decision.noChange());
  }

  @Test
  void scalingByHandWorksAlsoToTheDeclaredNumberAndADeployTakesItBack() {
    life.tell(new CreateService(scaled(3L)));
    autoscale(5);
    assertThat(AutomationNotices.forUpdate(now(), deploy(scaled(3L))))
        .singleElement()
        .asString()
        .contains("keeps its 5 replicas");
    life.tell(edit(scaled(3L)));
    assertThat(replicas()).isEqualTo(3);

    assertThat(AutomationNotices.forUpdate(now(), edit(scaled(1L))))
        .containsExactly(
            "service web is autoscaled from 2 to 6 replicas, so it gets 2 instead of 1");
    life.tell(edit(scaled(0L)));
    assertThat(replicas()).isZero();
    life.tell(deploy(scaled(3L)));
    assertThat(replicas()).isEqualTo(3);
    assertThat(now().previousSpec()).isNull();
  }

  @Test
  void anEditOfSomethingElseDeclaresNoReplicas() {
    life.tell(new CreateService(scaled(3L)));
    autoscale(5);
    life.tell(edit(now().spec().withImage("app:2")));
    life.tell(deploy(scaled(3L)));
    assertThat(replicas()).isEqualTo(5);
  }

  @Test
  void everyWayBackTakesBackTheApplicationAndKeepsTheReplicas() {
    Sealed first = new Sealed("first");
    life.tell(new CreateService(scaled(null).withLabel("io.skep.autoscale.max", "4"), first));
    ServiceSpec good = now().spec();
    life.tell(new UpdateService(scaled(null).withImage("bad"), 1, new Sealed("second")));
    autoscale(3);
    autoscale(6);
    autoscale(5);

    for (ServiceCommand back :
        List.of(
            new RollBackService(5, BACK),
            new RollBackFailedUpdate(5, BACK),
            new RollBackToRevision(good, 1, 5, BACK, first))) {
      Service after = after(back);
      assertThat(after.spec()).isEqualTo(withReplicas(good, 4L));
      assertThat(after.registryAuth()).isEqualTo(first);
    }
  }

  @Test
  void aFailedRebalanceTakesBackOnlyItselfButARollbackPassesOverIt() {
    life.tell(new CreateService(TRACKED));
    life.tell(deploy(TRACKED.withImage("app:2")));
    life.tell(automatic(Kind.REBALANCE, RebalanceLabel.set(now().spec(), 3, List.of(1L))));
    assertThat(after(new RollBackService(3, BACK)).spec()).isEqualTo(TRACKED);
    life.tell(new RollBackFailedUpdate(3, BACK));
    assertThat(now().spec()).isEqualTo(TRACKED.withImage("app:2"));
    assertThat(now().previousSpec()).isEqualTo(TRACKED);

    life.tell(edit(RebalanceLabel.set(TRACKED, 3, List.of(1L))));
    assertThat(after(new RollBackFailedUpdate(5, BACK)).spec().image())
        .as("an update that brings an old label back is no rebalance")
        .isEqualTo("app:2");
  }

  private Service after(ServiceCommand command) {
    var accepted = (Decision.Accepted<ServiceEvent>) life.ask(command);
    return decider.apply(now(), accepted.events().getFirst(), by(Principal.user("root", 0)));
  }

  private static Meta by(Principal principal) {
    return new Meta(Life.START, principal, Cause.command("r", "a test"));
  }

  @Test
  void aRollbackOfTheLabelsRestoresTheReplicasFromBefore() {
    life.tell(new CreateService(Specs.service("web", 1)));
    life.tell(edit(scaled(1L)));
    assertThat(replicas()).isEqualTo(2);
    autoscale(5);
    rollBack();
    assertThat(now().spec()).isEqualTo(Specs.service("web", 1));
  }

  @Test
  void aJobRunsForAChangeOrByForceButNotForADeploy() {
    life.tell(new CreateService(job("@daily")));
    life.tell(deploy(job("@daily").withImage("app:2")));
    run();
    assertThat(life.ask(deploy(now().spec()))).isEqualTo(Decision.noChange());
    assertThat(AutomationNotices.forUpdate(now(), edit(now().spec())).getFirst())
        .contains("--force");

    life.tell(edit(forced(now().spec(), 1)));
    assertThat(now().revision()).isEqualTo(4);
    rollBack();
    assertThat(now().spec()).isEqualTo(job("@daily"));
    assertThat(now().hasNoOpenUpdate()).as("nothing ends the rollback of a job").isTrue();
  }

  @Test
  void newCredentialsAreNotedAndNothingElseChanges() {
    life.tell(new CreateService(job("@daily"), new Sealed("expired")));
    run();
    Service before = now();
    life.tell(new UpdateService(job("@daily"), 2, new Sealed("fresh")));
    assertThat(now().registryAuth()).isEqualTo(new Sealed("fresh"));
    assertThat(now()).usingRecursiveComparison().ignoringFields("registryAuth").isEqualTo(before);
  }

  @Test
  void aDeployKeepsWhatTrackingAndRebalancingHaveAdded() {
    life.tell(new CreateService(TRACKED));
    life.tell(automatic(Kind.IMAGE, TRACKED.withImage("app:1@sha256:a")));
    life.tell(automatic(Kind.REBALANCE, RebalanceLabel.set(now().spec(), 3, List.of(1L))));
    Placement resolved = new Placement(null, null, 0, List.of(new Platform("amd64", "linux")));
    ServiceSpec pinned = TRACKED.withImage("app:1@sha256:a");

    assertThat(life.ask(deploy(TRACKED))).isEqualTo(Decision.noChange());
    assertThat(
            life.ask(
                deploy(pinned.withTaskTemplate(pinned.taskTemplate().withPlacement(resolved)))))
        .isEqualTo(Decision.noChange());
    assertThat(after(deploy(TRACKED.withLabel("a", "b"))).spec().image()).isEqualTo(pinned.image());
    assertThat(after(deploy(TRACKED.withImage("app:2"))).spec().image()).isEqualTo("app:2");
  }

  @Test
  void aDeployDoesNotEndTheRebalanceOfAServiceWithoutLabels() {
    ServiceSpec plain = Specs.service("web", 3);
    life.tell(new CreateService(plain));
    assertThat(after(deploy(plain)).revision()).as("as in Swarm").isEqualTo(2);
    life.tell(automatic(Kind.REBALANCE, RebalanceLabel.set(plain, 2, List.of(1L))));
    assertThat(life.ask(deploy(plain))).isEqualTo(Decision.noChange());
    assertThat(after(deploy(Specs.service("web", 4))).spec()).isEqualTo(Specs.service("web", 4));
  }

  @Test
  void aNewImageIsAChangeOfTheApplicationAndItsRollbackIsRemembered() {
    life.tell(new CreateService(TRACKED.withImage("app:1@sha256:a")));
    life.tell(automatic(Kind.IMAGE, TRACKED.withImage("app:1@sha256:b")));
    rollBack();
    assertThat(now().spec().image()).isEqualTo("app:1@sha256:a");
    assertThat(now().automation().rolledBackDigests()).containsExactly("sha256:b");
    rollBack();
    assertThat(now().automation().rolledBackDigests()).containsExactly("sha256:a");
  }

  @Test
  void onlyAnEditResumesAPausedUpdate() {
    life.tell(new CreateService(TRACKED));
    life.told(deploy(TRACKED.withImage("app:2")), new SetUpdateStatus(2, PAUSED));
    assertThat(life.ask(deploy(now().spec()))).isEqualTo(Decision.noChange());
    life.tell(edit(now().spec()));
    assertThat(now().updateStatus()).isNull();
    assertThat(now().previousSpec()).isEqualTo(TRACKED);
  }

  @Test
  void runsDoNotPutAClientOutOfSequenceButOtherClientsDo() {
    life.tell(new CreateService(job("@daily")));
    UpdateService late = edit(job("@daily").withImage("app:2"));
    run();
    run();
    assertThat(after(late).spec()).isEqualTo(late.spec());
    life.tell(deploy(job("@hourly")));
    run();
    assertThat(life.ask(late)).isEqualTo(Decision.refuse(new OutOfSequence()));
  }

  @Test
  void aClientThatReadBeforeAScalingDoesNotUndoIt() {
    life.tell(new CreateService(scaled(2L)));
    UpdateService image = edit(scaled(2L).withImage("app:2"));
    UpdateService scale = edit(scaled(3L));
    autoscale(5);
    assertThat(after(image).spec()).isEqualTo(scaled(5L).withImage("app:2"));
    assertThat(after(scale).spec()).isEqualTo(scaled(3L));
    autoscale(6);
    assertThat(life.ask(image)).isEqualTo(Decision.refuse(new OutOfSequence()));
  }

  @Test
  void theLastOfASeriesNeedsNoneOfTheOthers() {
    life.tell(new CreateService(scaled(2L)));
    life.tell(deploy(scaled(2L).withImage("app:2")));
    Service start = now();
    List.of(3L, 6L, 4L).forEach(this::autoscale);
    Recorded<ServiceEvent> last = life.history().getLast();
    assertThat(decider.apply(start, last.event(), last.meta())).isEqualTo(now());
  }

  @Test
  void earlierFormatsGetPlainUpdatesAndStillNoneForAnUnchangedDeploy() {
    life.tell(new InOldFormat(new CreateService(scaled(2L))));
    life.tell(new InOldFormat(automatic(Kind.SCALING, scaled(4L))));
    assertThat(life.events().getLast()).isEqualTo(new ServiceUpdated(scaled(4L)));
    assertThat(now().previousSpec()).isEqualTo(scaled(2L));
    assertThat(life.ask(new InOldFormat(deploy(scaled(2L))))).isEqualTo(Decision.noChange());
    assertThat(life.ask(new InOldFormat(deploy(scaled(null))))).isEqualTo(Decision.noChange());
  }

  @Test
  void aHistoryOfAnEarlierReleaseTellsWhatAUserHasDeclared() {
    Meta user = by(Principal.user("root", 0));
    Service service = decider.apply(null, new ServiceCreated(scaled(3L)), user);
    service =
        decider.apply(service, new ServiceUpdated(scaled(5L)), by(Principal.system("autoscaler")));
    service = decider.apply(service, new ServiceUpdated(scaled(5L).withImage("app:2")), user);
    assertThat(decider.decide(service, new UpdateService(scaled(3L).withImage("app:2"), 3)))
        .isEqualTo(Decision.noChange());
  }
}
