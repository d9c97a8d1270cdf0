package io.skep;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between packages, and what each kind of package may do. */
@Tag("integration")
final class RoomsTest {
  /** The minimum number of classes, as rules always hold for an empty set. */
  private static final int FLOOR = 2000;

  private static final int TOP_LEVEL = 30;

  /** Deciders, states and plans are pure in every package. */
  private static final List<String> PURE =
      List.of(
          "model.*",
          "access",
          "entity.*",
          "state",
          "command.admission",
          "scheduler",
          "orchestrator",
          "orchestrator.data",
          "orchestrator.image",
          "orchestrator.move",
          "orchestrator.oneoff",
          "orchestrator.volume",
          "automation",
          "orchestrator.deploy.*",
          "whatif",
          "migration.*",
          "compose",
          "diagnosis.verdict",
          "audit.proof",
          "audit.undo");

  private static final Pattern LIBRARIES =
      Pattern.compile(
          "(org\\.apache\\.(pekko|ratis)|org\\.rocksdb|com\\.github\\.dockerjava|com\\.datastax)\\..*");

  private static final Pattern CLOCKS_AND_CHANCE =
      Pattern.compile(
          "java\\.time\\.\\w+\\.(now|system\\w*|tick\\w*)\\(.*"
              + "|java\\.lang\\.System\\.(nanoTime|currentTimeMillis|getenv|out|err|in)\\b.*"
              + "|java\\.lang\\.Math\\.random.*|java\\.util\\.UUID\\.random.*"
              + "|java\\.util\\.(Date|Random|SplittableRandom)\\.<init>\\(\\)"
              + "|java\\.security\\.SecureRandom\\.<init>.*");

  private static final Pattern THREADS_AND_IO =
      Pattern.compile(
          "java\\.lang\\.(Thread|Process|Runtime\\.).*|java\\.util\\.Timer.*"
              + "|java\\.util\\.concurrent\\.(\\w*(Executor|Future|Stage|Pool|Latch|Semaphore|Queue|Random)|locks\\.).*"
              + "|java\\.nio\\.(file|channels)\\..*|java\\.io\\.(File|RandomAccess|Console).*"
              + "|java\\.net\\.(\\w*Socket|http\\.|URL\\.|\\w*URLConnection|InetAddress\\.get(All)?ByName).*"
              + "|java\\.lang\\.Class\\.getResource.*|org\\.slf4j\\..*|io\\.skep\\.external\\..*");

  private static final Pattern TREES =
      Pattern.compile("com\\.fasterxml\\.jackson\\.databind\\.(JsonNode|node\\.).*");

  private static final Pattern OTHER_CLIENTS =
      Pattern.compile(
          "java\\.net\\.(\\w*URLConnection|URL\\.open).*|okhttp3\\..*|org\\.apache\\.(hc\\.client5|http)\\..*"
              + "|com\\.nimbusds\\..*(HTTPRequest\\.send\\(\\)|DefaultResourceRetriever)");

  private static final Pattern WAITING =
      Pattern.compile(
          ".*\\.(delayedExecutor|sleep|parkNanos|schedule(Once|At\\w+|With\\w+)|start\\w*Timer\\w*)\\(.*"
              + "|.*\\.Source\\.tick\\(.*|java\\.util\\.(Timer|concurrent\\.Scheduled).*");

  @Test
  void enoughClassesAreSeenForTheRulesToMeanAnything() {
    assertThat(Rooms.PRODUCT.size()).isGreaterThan(FLOOR);
  }

  @Test
  void everyPackageHasARowAndEveryRowAPackage() {
    Set<String> rooms = new TreeSet<>();
    Rooms.PRODUCT.stream()
        .filter(type -> !type.getSimpleName().equals("package-info"))
        .forEach(type -> rooms.add(Rooms.of(type)));
    assertThat(Rooms.all()).containsExactlyElementsOf(rooms);
  }

  @Test
  void theTopLevelDoesNotGrow() {
    assertThat(Rooms.all().stream().map(room -> room.replaceFirst("\\..*", "")).distinct())
        .hasSizeLessThanOrEqualTo(TOP_LEVEL);
  }

  @Test
  void eachPackageUsesOnlyWhatItsRowNames() {
    Set<String> broken = new TreeSet<>();
    for (JavaClass type : Rooms.PRODUCT) {
      for (Dependency use : type.getDirectDependenciesFromSelf()) {
        JavaClass target = use.getTargetClass().getBaseComponentType();
        if (target.getPackageName().startsWith("io.skep")
            && !Rooms.mayUse(Rooms.of(type), Rooms.of(target))) {
          broken.add(Rooms.file(type) + " may not use " + Rooms.of(target));
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void onlyEntryPointsMayUseTheApiOrTheDaemon() {
    for (String room : Rooms.all()) {
      for (String other : Rooms.all()) {
        if (isEntryPoint(other) && !isEntryPoint(room)) {
          assertThat(Rooms.mayUse(room, other)).as("%s may use %s", room, other).isFalse();
        }
      }
    }
  }

  private static boolean isEntryPoint(String room) {
    return Stream.of("api.*", "daemon.*", "cli.*", "app")
        .anyMatch(name -> Rooms.matches(name, room));
  }

  @Test
  void noPackagesDependOnEachOtherInACircle() {
    slices().matching("io.skep.(**)").should().beFreeOfCycles().check(Rooms.PRODUCT);
    slices().matching("io.skep.(*)..").should().beFreeOfCycles().check(Rooms.PRODUCT);
  }

  @Test
  void onlyTheClientOfCsiDriversUsesGrpc() {
    Pattern grpc = Pattern.compile("(io\\.grpc|com\\.google\\.protobuf)\\..*");
    assertThat(using(grpc, in("external.csi.grpc").negate())).isEmpty();
  }

  @Test
  void theCommandLineStartsWithoutTheLibrariesOfTheDaemon() {
    Pattern heavy = Pattern.compile("(org\\.apache\\.(pekko|ratis)|org\\.rocksdb)\\..*");
    assertThat(using(heavy, in("cli.*", "migration"))).isEmpty();
  }

  @Test
  void pureCodeUsesNoClockAndNoChanceOfItsOwn() {
    assertThat(using(CLOCKS_AND_CHANCE, RoomsTest::isPure)).isEmpty();
  }

  @Test
  void pureCodeUsesNoThreadsFilesSocketsOrLibrariesAroundIt() {
    assertThat(using(LIBRARIES, RoomsTest::isPure))
        .containsOnly(
            "entity.EventSourcedEntity", "entity.EntityMessage"); // the actor of a decider
    assertThat(using(THREADS_AND_IO, RoomsTest::isPure))
        .containsOnly(
            "audit.proof.ExportReader", // decodes the stream that it is given
            "entity.EventSourcedEntity",
            "entity.KnownState",
            "model.limit.Limits", // a default depends on the size of the heap
            "state.LiveView", // hands each new view to those who wait for it
            "model.Release"); // reads its version from the jar
  }

  /** Under the simulation's clock, anything else would hang or differ between runs. */
  @Test
  void theLeadersWorkOnNodesBlocksAndReadsTheTimeOnlyThroughItsWorkers() {
    Pattern own =
        Pattern.compile(
            "java\\.lang\\.(Thread|System\\.nanoTime).*|java\\.time\\.\\w+\\.now.*"
                + "|java\\.util\\.concurrent\\.(locks\\.|Semaphore|CompletableFuture\\.(join|get)\\().*");
    assertThat(using(own, in("leader.nodework"))).containsOnly("leader.nodework.NodeJob");
  }

  @Test
  void decisionsAreMadeOnTypedSpecs() {
    assertThat(using(TREES, in("migration.compose", "compose").negate().and(RoomsTest::isPure)))
        .as("these read files, find unknown keys, or compare and merge whole specs")
        .containsOnly(
            "audit.proof.ExportLines",
            "audit.proof.ExportReader",
            "audit.proof.ExportVerifier",
            "audit.proof.Gaps",
            "migration.RolloutDetector",
            "audit.undo.SpecMerge",
            "audit.undo.SpecLookup",
            "model.json.SpecJson",
            "model.spec.validation.UnknownKey");
    assertThat(using(Pattern.compile(".*\\.(DockerMapper|SpecJson)\\.tree\\(.*"), type -> true))
        .as("these render, compare or merge")
        .containsOnly(
            "api.access.ChangeDescriptions",
            "api.access.ServiceRequests",
            "api.access.VolumeRequests",
            "api.exec.TaskProxy",
            "api.revision.RevisionJson",
            "api.service.DryRun",
            "audit.difference.Differences",
            "api.undo.StepRequest",
            "api.volume.VolumeJson",
            "audit.undo.SpecMerge",
            "audit.undo.SpecLookup",
            "cli.migration.SavedSwarmFile",
            "cli.migration.SwarmImport");
  }

  /** All others ask for a {@link io.skep.model.Feature}, and so cannot compare formats. */
  @Test
  void onlyTheUpgradeAndTheStorageReadTheNumberOfAFormat() {
    Pattern number =
        Pattern.compile(
            ".*\\.(SwarmView|Cluster|Release|UpgradeStatus|.*NodeRelease)\\.(format|storageFormat)\\(\\)");
    assertThat(using(number, type -> true))
        .as("these store, raise or report a format, or ask whether a release can read it")
        .containsOnly(
            "api.control.ManagerPromotion",
            "api.swarm.UpgradeRoutes",
            "cli.client.ApiClient",
            "cli.hosts.NodeUpgrades",
            "model.Default",
            "node.StoredDefaults",
            "state.ViewFold",
            "backup.LiveBackup",
            "daemon.swarm.RaftGroupJoin",
            "diagnosis.doctor.SwarmChecks",
            "entity.cluster.Cluster",
            "entity.cluster.ClusterDecider",
            "entity.cluster.ClusterEvent",
            "node.StoredFormat",
            "state.SwarmView",
            "state.UpgradeStatus",
            "state.DowngradeCheck");
  }

  /** All others ask the task for its outcome. This reads sources, as constants are inlined. */
  @Test
  void onlyTheTaskInterpretsTheMessagesOfItsStatus() throws IOException {
    String sentence =
        "(TaskStatus\\.(EVICTED|INTERRUPTED|NEEDS_RESOURCES|NO_VOLUME|VOLUME_DRAINED|\\*)"
            + "|\"(interrupted|task rejected by [^\"]*|cluster volume not available[^\"]*"
            + "|waiting for the previous task to make room[^\"]*)\")";
    String comparison = "(equals\\w*|contains|startsWith|endsWith|matches|Set\\.of|List\\.of)";
    Pattern compared =
        Pattern.compile(
            "(%1$s\\([^;{]{0,80}?|case\\s[^;>]*?|[=!]=\\s*|import static [\\w.]*)%2$s|%2$s\\s*(\\.|::|[=!]=)"
                .formatted(comparison, sentence));
    Pattern named = Pattern.compile(sentence);
    Set<String> comparing = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String source = Files.readString(file);
        if (named.matcher(source).find() && compared.matcher(source).find()) {
          comparing.add(file.getFileName().toString());
        }
      }
    }
    assertThat(comparing).containsOnly("Task.java", "TaskOutcome.java");
  }

  @Test
  void filesAreReplacedInOnePlace() {
    Pattern own = Pattern.compile(".*\\.(ATOMIC_MOVE|File\\.renameTo\\(.*|createTempFile\\(.*)");
    assertThat(using(own, type -> true))
        .containsOnly(
            "external.files.AtomicFile",
            "external.files.Directories",
            // Its temporary files replace nothing.
            "cli.logs.SortedLines");
  }

  @Test
  void mappersAreSharedUnlessAFormNeedsItsOwn() {
    Pattern made =
        Pattern.compile("com\\.fasterxml\\..*Mapper\\.(<init>|builder|rebuild|copy)\\(.*");
    assertThat(using(made, type -> true))
        .as("use PlainJson or StoredJson")
        .containsOnly(
            "model.json.PlainJson",
            "model.json.StoredJson",
            // Stored forms
            "agent.store.TaskStore",
            "agent.network.standin.NameRecords",
            "agent.network.standin.StandInState",
            "audit.proof.Gaps",
            "backup.Backup",
            "backup.SwarmRestore",
            "ca.Credentials",
            "ca.KeyStoreFile",
            "journal.EventSerializer",
            "node.OwnAddress",
            "node.SwarmState",
            "state.checkpoint.ViewFormat",
            // Messages between nodes
            "api.gate.InternalRequest",
            "protocol.FrameCodec",
            "transport.ControlJson",
            // Other rules for numbers, times or unknown fields
            "agent.docker.EngineApi",
            "api.json.DockerMapper",
            "api.whatif.WhatIfRun",
            "audit.history.EventJson",
            "model.json.SpecJson",
            "model.limit.Size",
            // YAML
            "api.openapi.OpenApi",
            "migration.compose.ComposeFile");
  }

  @Test
  void thereAreFourHttpClients() {
    assertThat(using(Pattern.compile("java\\.net\\.http\\.HttpClient\\.new.*"), type -> true))
        .containsOnly("external.http.WebCalls");
    assertThat(
            using(
                Pattern.compile("org\\.apache\\.pekko\\.http\\.javadsl\\.Http"),
                in("transport").negate()))
        .isEmpty();
    assertThat(
            using(
                Pattern.compile("com\\.github\\.dockerjava\\..*"),
                in("agent.docker", "cli.*", "daemon.warmup").negate()))
        .isEmpty();
    assertThat(
            using(
                Pattern.compile("io\\.skep\\.api\\.proxy\\.EngineClient"),
                in("api.*", "daemon.*").negate()))
        .isEmpty();
    assertThat(using(OTHER_CLIENTS, type -> true)).isEmpty();
  }

  /** If one of its timers uses it first, it has Pekko's name, and so drops all below warnings. */
  @Test
  void actorsDoNotUseTheLoggerOfTheirContext() {
    assertThat(using(Pattern.compile(".*\\.ActorContext\\.getLog\\(.*"), type -> true)).isEmpty();
  }

  /** Loops belong in {@link io.skep.leader.Duties}. */
  @Test
  void theApiAndTheDaemonWaitOnlyForRequestsAndForThisNode() {
    assertThat(using(WAITING, in("api.*")))
        .as("deadlines and retries of one request, or of one client's stream")
        .containsOnly(
            "api.compose.ProjectEvents",
            "api.event.EventsHandler",
            "api.exec.TerminalRoutes",
            "api.forwarding.AbandonedRequests",
            "api.forwarding.HeldRequests",
            "api.forwarding.LeaderForwarder",
            "api.forwarding.LeaderRoute",
            "api.forwarding.LinearizableReads",
            "api.gate.ManagerGate",
            "api.http.ApiServer",
            "api.http.ClientConnection",
            "api.http.Listener",
            "api.inventory.NodeInventories",
            "api.network.NetworkRemoval",
            "api.proxy.EngineClient",
            "api.run.RunTask",
            "api.task.LogStream",
            "api.ui.OverviewRoute");
    assertThat(using(WAITING, in("daemon.*")))
        .as("this node's start, and its own log, membership and connections")
        .containsOnly(
            "daemon.CarrierWatchdog",
            "daemon.NoContextsMarker",
            "daemon.RepeatedMessages",
            "daemon.manager.LeaderAnnouncer",
            "daemon.manager.ManagerSystem",
            "daemon.manager.NodeDisconnector",
            "daemon.manager.SwarmManager",
            "daemon.memory.MemoryRelease",
            "daemon.peers.ManagerDiscovery",
            "daemon.peers.NodeGossip",
            "daemon.peers.WebSocketDuplex",
            "daemon.warmup.jit.LeaderWarmup",
            "daemon.warmup.jit.WarmupRunner",
            "daemon.socket.LocalEngine",
            "daemon.swarm.AddressReport",
            "daemon.swarm.JoinNetworkCheck",
            "daemon.swarm.NodeAddress",
            "daemon.swarm.LeaderRequests",
            "daemon.swarm.PendingJoin",
            "daemon.swarm.RaftGroupJoin",
            "daemon.swarm.SwarmHost",
            "daemon.swarm.SwarmLeave",
            "daemon.warmup.StartupCacheTraining");
  }

  @Test
  void theApiActsOnlyInTheNameOfItsClients() {
    assertThat(using(Pattern.compile("io\\.skep\\.model\\.Principal\\.system\\(.*"), in("api.*")))
        .as("these name a connection between nodes, and write no event in that name")
        .containsOnly(
            "api.forwarding.ForwardedRequest", "api.http.ForwardedApi", "api.usage.UsageQueries");
  }

  private static boolean isPure(JavaClass type) {
    return PURE.stream().anyMatch(name -> Rooms.matches(name, Rooms.of(type)))
        || Rooms.file(type).matches(".*(Decider|Planner|Plan)");
  }

  private static Predicate<JavaClass> in(String... names) {
    return type -> Stream.of(names).anyMatch(name -> Rooms.matches(name, Rooms.of(type)));
  }

  /** The files among these that use a type, a method or a field with such a name. */
  private static Set<String> using(Pattern name, Predicate<JavaClass> among) {
    Map<String, Boolean> known = new HashMap<>();
    Predicate<String> matches = use -> known.computeIfAbsent(use, name.asMatchPredicate()::test);
    return Rooms.PRODUCT.stream()
        .filter(among)
        .filter(type -> Rooms.uses(type).stream().anyMatch(matches))
        .map(Rooms::file)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
