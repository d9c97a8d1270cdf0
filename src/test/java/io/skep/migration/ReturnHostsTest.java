package io.skep.migration;

import static io.skep.migration.OldSwarm.WHOLE;
import static io.skep.migration.OldSwarm.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.constraint.ConstrainedNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The way back starts each slot on the current copy of its volume, or not at all. */
final class ReturnHostsTest {
  private static final List<String> HOSTS = List.of("m1", "w1", "w2");

  private final OldSwarm old = new OldSwarm();
  private final OldSwarm skep = new OldSwarm();
  private final List<ListedVolume> volumes = new ArrayList<>();
  private final Set<String> moving = new HashSet<>();

  @Test
  void aSlotFollowsTheRecordOfItsVolumeAndNotItsTasks() {
    old.add("db", "app", volume("data"), "1@m1:running");
    old.add("idle", "app", volume("keys"), "1@w2:running");
    skep.add("db", "app", volume("data"), "1@:pending", "1@w2:failed", "1@m1:shutdown");
    record("other", "db", 1, "w2", "filled");
    record("data", "db", 1, "w1", "filled", copy("m1", false));
    assertThat(hosts().refusals()).isEmpty();
    assertThat(rounds()).containsExactly("idw1{db=1}", "idw2{idle=1}");
  }

  @Test
  void aVolumeThatHasMovedUnderAnotherServiceIsFollowed() {
    old.add("db", "app", volume("data"), "1@m1:running");
    record("data", "stranger", 1, "w2", "filled");
    record("data", "renamed", 1, "w1", "filled", copy("m1", false));
    assertThat(rounds()).containsExactly("idw1{db=1}");
  }

  @Test
  void aSavedConstraintThatExcludesTheHostIsRefusedWithTheMoveThatMendsIt() {
    old.source.nodes().set(2, node("w2", Map.of("db", "true"), "active", false));
    old.addWith("db", "app", volume("data"), placed(1, "node.labels.db==true", 0), "1@w2:running");
    record("data", "db", 1, "m1", "filled", copy("w2", false));
    assertThat(hosts().refusals())
        .containsExactly(
            "db.1 has its data on m1, which its constraint node.labels.db==true excludes in Docker"
                + " Swarm; allow it on w2 in Skep, and run 'skep data move db.1 --to w2'");
    assertThat(plan().replicas()).isEqualTo(Map.of("db", 0L));
    assertThat(plan().postponed()).containsExactly("db");

    Inventory relabelled =
        old.source.withNodes(List.of(node("m1", Map.of("db", "true"), "active", true)));
    assertThat(plan(relabelled).replicas()).isEqualTo(Map.of("db", 1L));
  }

  @Test
  void aFileOfAnEarlierReleaseIsNotRefusedForWhatItHasNotSaved() {
    old.addWith("db", "app", volume("data"), placed(1, "engine.labels.a==b", 0), "1@w2:running");
    assertThat(hosts().refusals()).isEmpty();
  }

  @Test
  void aSlotThatHasLeftItsDataIsRefused() {
    old.add("db", "app", volume("data"), "1@w1:running");
    record("data", "db", 1, "m1", "filled", copy("w1", true));
    assertThat(hosts().refusals())
        .singleElement()
        .asString()
        .contains("skep data return db.1", "skep data accept db");
    assertThat(plan().replicas()).isEqualTo(Map.of("db", 0L));
    assertThat(plan().postponed()).isEmpty();
  }

  @Test
  void aLostVolumeStopsItsSlotOnASingleHostToo() {
    old.source.nodes().removeIf(node -> !node.hasManagerRole());
    old.add("db", "app", volume("data"), "1@m1:running");
    record("data", "db", 1, "m1", "missing");
    assertThat(plan().incomplete()).isEqualTo(Map.of("db", "slot 1 lacks its volume data on m1"));
  }

  @Test
  void aSlotThatHasStartedEmptyOnItsOwnHostIsRefused() {
    old.add("db", "app", volume("data"), "1@w1:running");
    List<ListedVolume.User> users = List.of(new ListedVolume.User("db", 1));
    volumes.add(
        new ListedVolume(
            "data", new ListedVolume.Node("w1"), "filled", "it was lost", users, List.of()));
    assertThat(hosts().doubts()).isEqualTo(Map.of("db.1", "is not healthy (it was lost)"));
  }

  @Test
  void aBindMountIsFollowedOnlyIfTheLabelNamesItsNewHost() {
    old.add("db", "app", volume("/srv/db"), "1@m1:running");
    skep.add("db", "app", volume("/srv/db"), "1@w1:running");
    assertThat(hosts().doubts()).isEqualTo(Map.of("db.1", "runs on w1, but had its data on m1"));
    skep.addWith(
        "db", "app", volume("/srv/db"), "{'Labels':{'io.skep.data.on':'w1'}}", "1@w1:running");
    assertThat(rounds()).containsExactly("idw1{db=1}");
  }

  @Test
  void aCacheIsNoReasonToRefuse() {
    old.addWith(
        "kv", "app", volume("data"), "{'Labels':{'io.skep.data.move':'freely'}}", "1@w1:running");
    record("data", "kv", 1, "w3", "filled");
    assertThat(hosts().refusals()).isEmpty();
    assertThat(rounds()).containsExactly("idw1{kv=1}");
  }

  @Test
  void inGeneratedSwarmsEachSlotStartsOnItsDataOrIsRefused() {
    long accepted = 0;
    for (int seed = 0; seed < 2000; seed++) {
      accepted += new ReturnHostsTest().checkGenerated(seed) ? 1 : 0;
    }
    assertThat(accepted).isBetween(100L, 1900L);
  }

  /** Checks the rules against a simpler model of them, and returns whether nothing is refused. */
  private boolean checkGenerated(int seed) {
    Random random = new Random(seed * 7919L);
    Map<String, Inventory.Node> nodes = new HashMap<>();
    for (String host : HOSTS) {
      String availability = pick(random, "active", "active", "active", "active", "pause", "drain");
      nodes.put(
          host,
          node(
              host,
              Map.of("db", pick(random, "yes", "yes", "no")),
              availability,
              random.nextBoolean()));
    }
    old.source.nodes().replaceAll(node -> nodes.get(node.hostname()));
    int replicas = 1 + random.nextInt(3);
    boolean pinned = random.nextBoolean();
    int max = random.nextInt(3);
    List<String> tasks = new ArrayList<>();
    List<String> current = new ArrayList<>();
    int safe = replicas;
    boolean refused = false;
    for (int slot = 1; slot <= replicas; slot++) {
      String former = pick(random, "m1", "w1", "w2");
      String host = pick(random, former, former, former, "m1", "w1", "w2", "w3");
      String fault =
          random.nextInt(5) > 0
              ? "filled"
              : pick(random, "left", "moving", "missing", "removed", "emptied", "moved");
      tasks.add(slot + "@" + former + ":running");
      String state = fault.matches("left|moving") ? "filled" : fault;
      record("d" + slot, "db", slot, host, state, copy(former, fault.equals("left")));
      if (fault.equals("moving")) {
        moving.add("db." + slot);
      }
      current.add(host);
      Inventory.Node node = nodes.get(host);
      if (node == null
          || !fault.equals("filled")
          || node.availability().equals("drain")
          || (pinned && !node.labels().containsValue("yes"))
          || (max > 0 && current.stream().filter(host::equals).count() > max)) {
        safe = Math.min(safe, slot - 1);
        refused = true;
      } else if (node.availability().equals("pause") && !host.equals(former)) {
        refused = true;
      }
    }
    String placement = placed(replicas, pinned ? "node.labels.db==yes" : "node.role!=none", max);
    old.addWith("db", "app", volume("d{{.Task.Slot}}"), placement, tasks.toArray(String[]::new));
    assertThat(hosts().refusals().isEmpty()).as("seed %d", seed).isEqualTo(!refused);

    String absent = pick(random, "none", "none", "w1", "w2");
    int started = current.contains(absent) ? Math.min(safe, current.indexOf(absent)) : safe;
    ReturnPlan plan =
        plan(
            old.source.withNodes(
                old.source.nodes().stream()
                    .filter(it -> !it.hostname().equals(absent))
                    .map(it -> it.withAvailability("drain"))
                    .toList()));
    List<String> placed = new ArrayList<>();
    for (ReturnPlan.Round round : plan.rounds()) {
      while (placed.size() < round.replicas().getOrDefault("db", 0L)) {
        placed.add(round.node().substring("id".length()));
      }
    }
    assertThat(placed).as("seed %d", seed).isEqualTo(current.subList(0, started));
    assertThat(plan.replicas()).as("seed %d", seed).isEqualTo(Map.of("db", (long) started));

    Inventory noted = old.source.withServices(hosts().services());
    assertThat(ReturnHosts.of(noted, WHOLE, state()).services())
        .as("a repeated command, seed %d", seed)
        .isEqualTo(noted.services());
    return !refused;
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static Inventory.Node node(
      String host, Map<String, String> labels, String availability, boolean hasFacts) {
    ConstrainedNode facts =
        new ConstrainedNode("id" + host, host, "", "worker", "linux", "x86_64", labels, Map.of());
    return new Inventory.Node(
        "id" + host, host, false, labels, availability, "", "linux", hasFacts ? facts : null);
  }

  private static String placed(int replicas, String constraint, int max) {
    return "{'Mode':{'Replicated':{'Replicas':%d}},'TaskTemplate':{'Placement':{'Constraints':['%s'],'MaxReplicas':%d}}}"
        .formatted(replicas, constraint, max);
  }

  private static ListedVolume.OldCopy copy(String host, boolean left) {
    return new ListedVolume.OldCopy(new ListedVolume.Node(host), left);
  }

  private void record(
      String name,
      String service,
      long slot,
      String host,
      String state,
      ListedVolume.OldCopy... copies) {
    List<ListedVolume.User> users = List.of(new ListedVolume.User(service, slot));
    volumes.add(
        new ListedVolume(
            name, new ListedVolume.Node(host), state, "", users, Stream.of(copies).toList()));
  }

  private ReturnHosts.SkepState state() {
    return new ReturnHosts.SkepState(skep.source, volumes, moving);
  }

  private ReturnHosts hosts() {
    return ReturnHosts.of(old.source, WHOLE, state());
  }

  private ReturnPlan plan() {
    return plan(old.source);
  }

  private ReturnPlan plan(Inventory docker) {
    ReturnHosts hosts = hosts();
    return ReturnPlan.of(old.source.withServices(hosts.services()), WHOLE, docker, hosts.doubts());
  }

  private List<String> rounds() {
    return plan().rounds().stream().map(round -> round.node() + round.replicas()).toList();
  }
}
