package io.skep.audit.output;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.ca.SecretCipher;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.protocol.TaskOutput;
import io.skep.state.SwarmView;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three managers with real files, of which some do not answer. */
final class OutputReplicatorTest implements OtherManagers {
  private static final ServiceId WEB = new ServiceId("web");
  private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");
  private static final KeptOutput KEPT =
      new KeptOutput(WEB, 1, Instant.EPOCH, List.of())
          .with(
              new Failure(new TaskId("t"), "web.1.t", new NodeId("n"), "host", 1, 1, TIME, "exit"),
              new TaskOutput(List.of(new TaskOutput.Line(TIME, true, "oh")), false, null, null));

  private final Map<String, OutputStore> stores = new ConcurrentHashMap<>();
  private final Set<String> away = ConcurrentHashMap.newKeySet();
  private OutputReplicator term;

  @TempDir private Path folder;

  @BeforeEach
  void start() {
    List.of("a", "b", "c").forEach(this::open);
  }

  @AfterEach
  void stop() {
    term.stop();
    stores.values().forEach(OutputStore::close);
  }

  private void open(String name) {
    OutputFiles files = new OutputFiles(folder.resolve(name), SecretCipher.of(new byte[32]));
    stores.put(name, new OutputStore(files, SwarmView::empty));
  }

  private void lead(String leader) {
    if (term != null) {
      term.stop();
    }
    Map<NodeId, String> others = new HashMap<>();
    stores.keySet().forEach(name -> others.put(new NodeId(name), name));
    others.remove(new NodeId(leader));
    term = new OutputReplicator(stores.get(leader), this);
    term.setManagers(others);
  }

  private int kept(String name) {
    return stores.get(name).read(WEB).map(kept -> kept.entries().size()).orElse(0);
  }

  @Test
  void aLeaderThatMissedARemovalShowsNothingBeforeItHasLearnedOfIt() {
    stores.values().forEach(store -> store.merge(KEPT));
    away.add("c");
    lead("a");
    assertThat(stores.get("a").update(WEB, kept -> kept.cleared(TIME))).isTrue();
    term.onLocalChange(WEB);
    assertThat(term.awaitReplicated(WEB, Wait.TIMEOUT)).contains(List.of(new NodeId("c")));
    assertThat(List.of(kept("a"), kept("b"), kept("c"))).containsExactly(0, 0, 1);

    away.addAll(Set.of("a", "b"));
    lead("c");
    assertThat(term.awaitMajorityMerged(Duration.ZERO)).isFalse();
    assertThat(term.awaitReplicated(WEB, Duration.ZERO)).isEmpty();
    away.remove("b");
    assertThat(term.awaitMajorityMerged(Wait.TIMEOUT)).isTrue();
    assertThat(kept("c")).isZero();
  }

  @Test
  void aNewManagerAndOneWithADamagedFileGetTheirCopy() throws IOException {
    stores.get("a").merge(KEPT);
    stores.get("b").merge(KEPT);
    Files.writeString(folder.resolve("b/output/web"), "damaged");
    open("b");
    lead("a");
    await().until(() -> kept("b") == 1 && kept("c") == 1);
    assertThat(stores.get("c").digests()).isEqualTo(stores.get("a").digests());
  }

  @Override
  public CompletionStage<Map<String, String>> digests(String address) {
    return call(address, OutputStore::digests);
  }

  @Override
  public CompletionStage<KeptOutput> merge(String address, KeptOutput kept) {
    return call(address, store -> store.merge(kept));
  }

  private <T> CompletionStage<T> call(String address, Function<OutputStore, T> work) {
    return away.contains(address)
        ? CompletableFuture.failedFuture(new IOException("away"))
        : CompletableFuture.completedFuture(work.apply(stores.get(address)));
  }
}
