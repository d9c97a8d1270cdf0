package io.skep.testbed.csi;

import static io.skep.testbed.Wait.await;
import static io.skep.testbed.csi.Access.Mode.SINGLE_NODE_WRITER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.csi.Caller.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The driver's mounts are real, both as a plugin and on a plain socket. */
@EngineTest
@Tag("exhaustive")
final class DriverOnHostTest {

  private final TestDriver driver = TestDriver.start();
  private final EngineHost host = EngineHost.start("csi");
  private Caller caller;
  private Disk disk;
  private String mount;

  @AfterEach
  void close() {
    if (caller != null) {
      caller.close();
    }
    host.close();
    driver.close();
  }

  @ParameterizedTest(name = "as a plugin: {0}")
  @ValueSource(booleans = {true, false})
  void theDataOutlivesRestarts(boolean plugin) {
    connect(plugin);
    caller.bringUp(disk, false);
    run("0", "chown 1000:1000 /v && chmod 700 /v").orThrow();
    run("1000", "echo kept >/v/file").orThrow();
    assertThat(driver.folder("data").resolve("file")).hasContent("kept");

    host.killEngine();
    host.startEngine();
    assertThat(driver.mountedOn("data")).isEqualTo(plugin ? List.of() : List.of("csi"));
    caller.bringUp(disk, false);
    assertThat(run("1000", "cat /v/file").orThrow()).isEqualTo("kept\n");

    host.stopEngine();
    host.startEngine();
    caller.bringUp(disk, false);
    assertThat(run("1000", "cat /v/file").orThrow()).isEqualTo("kept\n");

    host.powerOff();
    assertThat(driver.mountedOn("data")).isEmpty();
    host.powerOn();
    caller.bringUp(disk, true);
    assertThat(run("1000", "cat /v/file").orThrow()).isEqualTo("kept\n");
    assertThat(run("1000", "touch /v/file").err()).contains("Read-only");

    caller.unpublish(disk);
    caller.unstage(disk);
    caller.detach(disk);
    caller.delete(disk);
    assertThat(driver.violations()).isEmpty();
  }

  @ParameterizedTest(name = "as a plugin: {0}")
  @ValueSource(booleans = {true, false})
  void aDeadHostIsFenced(boolean plugin) {
    connect(plugin);
    caller.bringUp(disk, false);
    start("idle", "exec sleep 999");
    start("writer", "exec sleep 999 >/v/open");
    await().until(() -> Files.exists(driver.folder("data").resolve("open")));
    assertThatThrownBy(() -> caller.unpublish(disk)).hasMessageContaining("used by a container");

    driver.declareDead("csi");
    caller.detach(disk);
    assertThat(host.docker().ok("wait", "writer")).isEqualTo("137");
    assertThat(host.docker().run("exec", "idle", "touch", "/v/x").err()).contains("Read-only");
    assertThat(run("0", "touch /v/x").err()).contains("Read-only");

    host.removeContainers();
    caller.unpublish(disk);
    caller.unstage(disk);
    caller.bringUp(disk, false);
    run("0", "touch /v/x").orThrow();
    assertThat(driver.violations()).hasSize(1);
  }

  private void connect(boolean plugin) {
    String source;
    if (plugin) {
      driver.install(host, "store");
      String id = host.docker().ok("plugin", "inspect", "--format={{.Id}}", "store");
      caller = new Caller("csi", driver.socket("csi"), "/data");
      source = host.folder() + "/docker/plugins/" + id + "/propagated-mount/";
    } else {
      Path base = host.folder().resolve("csi");
      caller = new Caller("csi", driver.socket(host), base.toString());
      source = base + "/published/";
    }
    disk = caller.create("data", SINGLE_NODE_WRITER);
    mount = "--mount=type=bind,dst=/v,src=" + source + disk.id();
  }

  private Ran run(String user, String script) {
    return host.docker().run("run", "--rm", "--user=" + user, mount, "busybox", "sh", "-c", script);
  }

  private void start(String name, String script) {
    host.docker().ok("run", "-d", "--name=" + name, mount, "busybox", "sh", "-c", script);
  }
}
