package io.skep.command.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.EventSelection;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.entity.subscription.SubscriptionSpec;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.EmptiedEvent;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Rejection;
import io.skep.model.Release;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.ServiceId;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.node.TlsInfo;
import io.skep.state.DowngradeCheck;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What Skep 0.1.0 cannot read is refused in its format, and found if it was written anyway. */
final class StorageFormatRulesTest {
  private static final SubscriptionSpec FEED =
      new SubscriptionSpec("feed", new EventSelection(null, null, null, false), null);
  private static final ContainerEndpoint PLAIN =
      new ContainerEndpoint("c", new NodeId("n"), "plain", List.of(), "10.0.1.2/24");
  private static final NetworkSpec CONFIGURED =
      new NetworkSpec(
          "net", null, "macvlan", null, false, false, false, false, null, null, null, false, "own");

  record Feature(Object command, Object event) {}

  static Stream<Feature> features() {
    return Stream.of(
        new Feature(
            new SubscriptionCommand.CreateSubscription(FEED, 0, null),
            new SubscriptionEvent.SubscriptionCreated(FEED, 0, null)),
        new Feature(
            new NetworkCommand.AttachContainer(PLAIN), new NetworkEvent.ContainerAttached(PLAIN)),
        new Feature(
            new NetworkCommand.CreateNetwork(CONFIGURED),
            new NetworkEvent.NetworkCreated(CONFIGURED)),
        new Feature(
            new NodeCommand.ReportNetworkRepairs(List.of("a route")),
            new NodeEvent.NetworksRepaired(List.of("a route"))));
  }

  @ParameterizedTest
  @MethodSource("features")
  void aFeatureWaitsForTheSecondFormat(Feature feature) {
    assertThat(StorageFormatRules.check(swarm(1), feature.command()).map(Rejection::message))
        .hasValueSatisfying(words -> assertThat(words).contains("0.1.0", "skep upgrade finish"));
    assertThat(StorageFormatRules.check(swarm(2), feature.command())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("features")
  void aSwarmWithoutAWayBackKeepsItsFeatures(Feature feature) {
    SwarmView subscribed =
        swarm(1)
            .apply(
                logged(
                    2, "subscription|s", new SubscriptionEvent.SubscriptionCreated(FEED, 0, null)));
    assertThat(StorageFormatRules.check(subscribed, feature.command())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("features")
  void itsEventClosesTheWayBack(Feature feature) {
    DowngradeCheck way =
        DowngradeCheck.INITIAL
            .after(List.of(logged(7, "network|n", feature.event())))
            .after(List.of(logged(8, "task|t", new EmptiedEvent("00", "task-created"))));
    assertThat(way.blockedBy().map(DowngradeCheck.Obstacle::index)).contains(7L);
    assertThat(way.oldestRelease(1)).isEqualTo(Release.V0_2);
  }

  @Test
  void whatTheFirstReleaseKnowsLeavesTheWayOpen() {
    NetworkSpec ingress = NetworkSpec.initial().getFirst();
    assertThat(StorageFormatRules.check(swarm(1), new NetworkCommand.CreateNetwork(ingress)))
        .isEmpty();
    DowngradeCheck way =
        DowngradeCheck.INITIAL.after(
            List.of(logged(2, "network|n", new NetworkEvent.NetworkCreated(ingress))));
    assertThat(Stream.of(1, 2, 3, 4, 5).map(way::oldestRelease))
        .containsExactly(Release.V0_1, Release.V0_2, Release.V0_3, Release.V0_4, Release.CURRENT);
  }

  @Test
  void removedContentClosesTheWayBack() {
    assertThat(
            DowngradeCheck.INITIAL
                .after(List.of(logged(2, "refusal|r", new EmptiedEvent("00", "command-refused"))))
                .oldestRelease(1))
        .isEqualTo(Release.V0_2);
    assertThat(StorageFormatRules.staysDowngradable(swarm(1))).as("the retention waits").isTrue();
  }

  /** Nodes of Skep 0.2.0 would publish the ports on all addresses. */
  @Test
  void limitsOnAddressesWaitForTheThirdFormat() {
    Map<String, String> labels = Map.of(PublishLabels.ADDRESS, "127.0.0.1");
    var create =
        new ServiceCommand.CreateService(
            new ServiceSpec("db", labels, null, null, null, null, null, null));
    ServiceId id = new ServiceId("db");
    assertThat(ServiceRules.of(swarm(2), id, create).verdict().apply(swarm(2)))
        .contains(io.skep.model.Feature.PUBLISH_ADDRESSES.unsupportedRejection());
    assertThat(ServiceRules.of(swarm(3), id, create).verdict().apply(swarm(3))).isEmpty();
  }

  @Test
  void aSecretWithADriverWaitsForFormatThree() {
    PayloadSpec spec = new PayloadSpec("pw", null, new LogDriver("vault", null), null);
    CreatePayload create = new CreatePayload(spec, new SealedBytes(new byte[0]));
    assertThat(StorageFormatRules.check(swarm(2), create).map(Rejection::message))
        .contains(
            "a secret with a driver is unknown to Skep 0.2.0: upgrade all nodes, then run 'skep upgrade finish'");
    assertThat(StorageFormatRules.check(swarm(3), create)).isEmpty();
  }

  static SwarmView swarm(int format) {
    Sealed sealed = new Sealed("x");
    return SwarmView.empty()
        .apply(
            logged(
                1,
                "swarm|swarm",
                new ClusterEvent.SwarmInitialized(
                    new ClusterId("swarm"),
                    Specs.swarm("a"),
                    new TlsInfo(null, null, null),
                    sealed,
                    sealed,
                    sealed,
                    null,
                    24,
                    4789,
                    format)));
  }

  static LoggedEvent logged(long index, String entity, Object event) {
    Meta meta = new Meta(Instant.EPOCH, Principal.system("test"), Cause.command("r", "test"));
    return new LoggedEvent(index, entity, new Recorded<>(meta, event));
  }

  @Test
  void aDeploymentWaitsForTheThirdFormat() {
    assertThat(DeploymentRules.checkStart(swarm(2), "shop").orElseThrow().message())
        .contains("skep upgrade finish");
    assertThat(DeploymentRules.checkStart(swarm(3), "shop")).isEmpty();
  }
}
