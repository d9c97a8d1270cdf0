package io.skep.testbed.csi;

import static io.skep.testbed.Wait.await;
import static io.skep.testbed.csi.Access.Mode.MULTI_NODE_SINGLE_WRITER;
import static io.skep.testbed.csi.Access.Mode.SINGLE_NODE_WRITER;
import static io.skep.testbed.csi.Message.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.skep.testbed.csi.Caller.Disk;
import java.util.Map;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Other tests rely on an empty list of violations, so each rule is shown to fill it. */
final class TestDriverTest {

  private final TestDriver driver = TestDriver.start();
  private final Caller a = new Caller("a", driver.socket("a"), "/data");
  private final Caller b = new Caller("b", driver.socket("b"), "/data");
  private final Disk disk = a.create("data", SINGLE_NODE_WRITER);

  @AfterEach
  void close() {
    a.close();
    b.close();
    driver.close();
  }

  @Test
  void everyStepOfTheRightOrderCanBeRepeated() {
    assertThat(a.create("data", SINGLE_NODE_WRITER)).isEqualTo(disk);
    a.bringUp(disk, false);
    a.bringUp(disk, false);
    assertThat(driver.attachedTo("data")).containsExactly("a");
    assertThat(driver.mountedOn("data")).containsExactly("a");
    for (int i = 0; i < 2; i++) {
      a.unpublish(disk);
      a.unstage(disk);
      a.detach(disk);
    }
    a.delete(disk);
    a.delete(disk);
    assertThat(driver.volumes()).isEmpty();
    assertThat(driver.violations()).isEmpty();
    assertThat(driver.history("data"))
        .containsSubsequence("CREATE data", "ATTACH data a", "UNSTAGE data a", "DELETE data");
    assertThat(driver.calls(Rpc.PUBLISH).getFirst().access().fsType()).isEqualTo("ext4");
  }

  @Test
  void aWrongOrderIsAViolation() {
    violates(() -> a.stage(disk), "STAGE data a: not attached");
    a.attach(disk);
    violates(() -> a.publish(disk, false), "PUBLISH data a: not staged");
    a.bringUp(disk, false);
    violates(() -> a.unstage(disk), "UNSTAGE data a: still published");
    a.unpublish(disk);
    violates(() -> a.detach(disk), "DETACH data a: still mounted");
    a.unstage(disk);
    violates(() -> a.delete(disk), "DELETE data: still attached");
  }

  @Test
  void aSecondNodeOrWriterIsAViolation() {
    a.attach(disk);
    violates(() -> b.attach(disk), "ATTACH data b: already attached to a");
    Disk shared = a.create("shared", MULTI_NODE_SINGLE_WRITER);
    a.bringUp(shared, false);
    violates(() -> b.bringUp(shared, false), "PUBLISH shared b: already has a writer on a");
    b.publish(shared, true);
    violates(() -> b.publish(shared, false), "PUBLISH shared b: published with another");
  }

  @Test
  void attachingReadOnlyNeedsItsFeature() {
    Disk shared = a.create("shared", MULTI_NODE_SINGLE_WRITER);
    Message reading = b.attachment(shared).with(4, 1);
    violates(() -> b.call(Rpc.ATTACH, reading), "ATTACH shared b: read-only, without");
    driver.with(Feature.ATTACH_READ_ONLY);
    a.attach(shared);
    violates(() -> b.attach(shared), "ATTACH shared b: already has a writer on a");
    b.call(Rpc.ATTACH, reading);
  }

  @Test
  void aWrongContextIsAViolation() {
    Disk bare = new Disk(disk.id(), disk.mode(), Map.of());
    violates(() -> a.attach(bare), "ATTACH data a: wrong volume context");
    a.attach(disk);
    violates(() -> a.stage(bare), "STAGE data a: wrong volume context");
    a.detach(disk);
    a.call(Rpc.ATTACH, a.attachment(disk));
    violates(() -> a.stage(disk), "STAGE data a: wrong publish context");
  }

  @Test
  void aDeadHostLosesItsVolumeAndMustUnmountBeforeItGetsItBack() {
    a.bringUp(disk, false);
    driver.declareDead("a");
    a.detach(disk);
    driver.declareAlive("a");
    b.bringUp(disk, false);
    fails(() -> a.stage(disk), "FAILED_PRECONDITION: not attached");
    b.unpublish(disk);
    b.unstage(disk);
    b.detach(disk);
    violates(() -> a.bringUp(disk, false), "STAGE data a: a fenced mount");
    a.unpublish(disk);
    a.unstage(disk);
    a.bringUp(disk, false);
  }

  @Test
  void twoCallsAtOnceAreAViolation() throws Exception {
    Fault fault = driver.when(Rpc.ATTACH).of("data").on("a").hang();
    Future<Message> first = a.begin(Rpc.ATTACH, a.attachment(disk));
    await().until(() -> fault.hits() == 1);
    violates(() -> a.detach(disk), "DETACH data a: ATTACH is still under way");
    a.attach(a.create("other", SINGLE_NODE_WRITER));
    fault.release();
    assertThat(first.get().map(1)).containsKey("device");
  }

  @Test
  void aCallThatHangsOutlivesItsCaller() {
    Fault fault = driver.when(Rpc.ATTACH).hang();
    Future<Message> first = a.begin(Rpc.ATTACH, a.attachment(disk));
    await().until(() -> fault.hits() == 1);
    first.cancel(true);
    a.call(Rpc.PROBE, EMPTY); // follows the cancellation on the same connection
    fails(() -> a.attach(disk), "ABORTED: ATTACH is still under way");
    assertThat(driver.attachedTo("data")).isEmpty();
    fault.release();
    await().until(() -> driver.attachedTo("data").contains("a"));
  }

  @Test
  void faultsParametersAndSecretsGiveErrorsButNoViolations() {
    Fault fault = driver.when(Rpc.ATTACH).fail(Status.Code.UNAVAILABLE, "maintenance");
    fails(() -> a.attach(disk), "UNAVAILABLE: maintenance");
    fault.release();
    a.attach(disk);

    Message request = Caller.creation("fast", SINGLE_NODE_WRITER).with(4, Map.of("tier", "ssd"));
    fails(() -> a.call(Rpc.CREATE, request), "INVALID_ARGUMENT: unknown parameter \"tier\"");
    driver.acceptParameters("tier").demandSecrets(Map.of("token", "t"));
    fails(() -> a.call(Rpc.CREATE, request), "UNAUTHENTICATED: secret \"token\"");
    a.call(Rpc.CREATE, request.with(5, Map.of("token", "t")));
    assertThat(driver.volumes()).containsExactly("data", "fast");
  }

  @Test
  void topologyAndTheLimitOfANodeAreEnforced() {
    driver.topology("a", Map.of("zone", "1")).maxVolumes("a", 1);
    Message info = a.call(Rpc.NODE_INFO, EMPTY);
    assertThat(info.number(2)).isEqualTo(1);
    assertThat(info.message(3).map(1)).containsEntry("zone", "1");
    Message elsewhere = EMPTY.with(1, EMPTY.with(1, Map.of("zone", "2")));
    a.call(Rpc.CREATE, Caller.creation("far", SINGLE_NODE_WRITER).with(7, elsewhere));
    violates(() -> a.attach(a.create("far", SINGLE_NODE_WRITER)), "ATTACH far a: out of reach");
    a.attach(disk);
    violates(() -> a.attach(a.create("more", SINGLE_NODE_WRITER)), "ATTACH more a: the node is");
  }

  @Test
  void aPlainDriverOnlyPublishes() {
    driver.without(Feature.CONTROLLER, Feature.STAGE, Feature.TOPOLOGY);
    assertThat(a.call(Rpc.PLUGIN_CAPABILITIES, EMPTY).messages(1)).isEmpty();
    assertThat(a.call(Rpc.NODE_CAPABILITIES, EMPTY).messages(1)).isEmpty();
    Disk share = new Disk("share", SINGLE_NODE_WRITER, Map.of());
    violates(() -> a.attach(share), "ATTACH share a: not among");
    violates(() -> a.stage(share), "STAGE share a: not among");
    a.publish(share, false);
    violates(() -> b.publish(share, false), "PUBLISH share b: already mounted on a");
  }

  private void violates(ThrowingCallable call, String start) {
    int before = driver.violations().size();
    assertThatThrownBy(call).hasMessageContaining(start.substring(start.indexOf(": ") + 2));
    assertThat(driver.violations()).hasSize(before + 1).last().asString().startsWith(start);
  }

  private void fails(ThrowingCallable call, String start) {
    assertThatThrownBy(call).hasMessageStartingWith(start);
    assertThat(driver.violations()).isEmpty();
  }
}
