package io.skep.tiers;

import java.util.Set;

/** Every test runs in the first pass, and some classes run again in another way. */
enum Pass {
  FIRST,
  /** On a current Docker Engine instead of the system's own. */
  MODERN_ENGINE,
  /** With all seeds, of which the fast tier runs only the first. */
  ALL_SEEDS;

  /** Their second pass is in the integration tier; that of all other classes is exhaustive. */
  static final Set<String> ALWAYS_ON_MODERN_ENGINE =
      Set.of("e2e.DevicesTest", "e2e.DockerJavaTest");

  /** Classes, or single methods where the others would find nothing more on another engine. */
  static final Set<String> ON_MODERN_ENGINE =
      Set.of(
          "agent.docker.ContainerOptionsTest",
          "agent.docker.ExitCauseDetectorTest",
          "agent.image.ImageCarrierTest",
          "agent.move.EngineVolumeMovesTest",
          "e2e.BuildPipelinesTest",
          "e2e.ComposeLifeTest",
          "e2e.EngineRestartTest",
          "e2e.ImageCleanupTest",
          "e2e.InspectLikeComposeTest",
          "e2e.OneNodeTest",
          "e2e.SecretsTest",
          "e2e.StackTest",
          "e2e.VolumeGateTest",
          "multijvm.DataMoveTest#aScriptGetsNoEmptyVolumeInPlaceOfOneThatIsElsewhere",
          "multijvm.DataMoveTest#theTaskRunsOnIfTheNewHostLosesItsPower",
          "multijvm.SecretDriversTest#thePluginIsAskedAsSwarmAsksItAndItsSecretsAreImported",
          "multijvm.SecretDriversTest#stacksDeclareDriversAndComeBackAfterAReboot",
          "multijvm.VolumeMigrationTest",
          "testbed.csi.DriverUnderSwarmTest");

  static final Set<String> WITH_ALL_SEEDS =
      Set.of("simulation.ClockStepsTest", "simulation.SimulationTest", "simulation.StackLawsTest");

  boolean includes(Case test) {
    String name = test.className();
    return switch (this) {
      case FIRST -> true;
      case MODERN_ENGINE ->
          ON_MODERN_ENGINE.contains(name)
              || ALWAYS_ON_MODERN_ENGINE.contains(name)
              || namesMethod(test);
      case ALL_SEEDS -> WITH_ALL_SEEDS.contains(name);
    };
  }

  boolean namesMethod(Case test) {
    return this == MODERN_ENGINE
        && ON_MODERN_ENGINE.contains(test.className() + "#" + test.method());
  }

  Tier tier(Case test) {
    boolean keepsTier = this == FIRST || ALWAYS_ON_MODERN_ENGINE.contains(test.className());
    return keepsTier ? test.tier() : Tier.EXHAUSTIVE;
  }

  String label(Tier tier) {
    return switch (this) {
      case FIRST -> tier.toString();
      case MODERN_ENGINE -> tier + "+modern-engine";
      case ALL_SEEDS -> tier + "+all-seeds";
    };
  }
}
