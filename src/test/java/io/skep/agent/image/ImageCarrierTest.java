package io.skep.agent.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.docker.DockerEngine;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageStore;
import io.skep.agent.transfer.Link;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PinnedImage;
import io.skep.protocol.ImageCargo;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Images go from one real engine to another, whole and checked, with either image store. */
@EngineTest
final class ImageCarrierTest {
  private static final int LARGE = 3_000_000;

  /** Has links, a deleted file, an empty one and a long name. */
  private static final String FILES =
      "head -c %d /dev/urandom >/large; ln /large /hard; ln -s large /soft; rm /bin/vi; : >/empty; echo 1 >/%s"
          .formatted(LARGE, "n".repeat(150));

  private long sent;
  private long spoilAt = -1;

  private record Side(EngineHost host, DockerEngine engine, ImageCarrier carrier) {
    static Side of(EngineHost host) {
      DockerEngine engine = new DockerEngine(host.engineUri());
      return new Side(
          host,
          engine,
          new ImageCarrier(
              engine, new NodeImages(Optional.empty(), host.folder(), InstantSource.system())));
    }

    PinnedImage commit(String base, String script, String name) {
      DockerCli docker = host.docker();
      docker.ok("run", "--network=none", "--name=step", base, "sh", "-ec", script);
      docker.ok("commit", "step", name);
      docker.ok("rm", "step");
      return pin(name);
    }

    PinnedImage pin(String name) {
      ImageExchange images = engine.imageExchange().orElseThrow();
      PinnedImage image = new PinnedImage(name, images.find(name).orElseThrow().id());
      assertThat(images.pin(image)).isTrue();
      return image;
    }

    String content(PinnedImage image) {
      return host.docker()
          .ok(
              "run",
              "--rm",
              "--network=none",
              engine.runnableImage(image.reference()),
              "sh",
              "-c",
              "md5sum /soft /hard /v; ls /bin/vi /n* 2>&1; true");
    }
  }

  private record Ends(InputStream in, OutputStream out) implements Link {
    @Override
    public void progress(long done, long total) {}
  }

  private interface Work {
    void run() throws IOException;
  }

  /** Returns the receiver's error, and then the sender's; empty after a success. */
  private String transfer(Side from, Side to, PinnedImage offered, PinnedImage expected)
      throws IOException {
    Pipe there = Pipe.open();
    Pipe back = Pipe.open();
    sent = 0;
    OutputStream counted =
        new FilterOutputStream(Channels.newOutputStream(there.sink())) {
          @Override
          public void write(byte[] bytes, int start, int length) throws IOException {
            byte[] copy = Arrays.copyOfRange(bytes, start, start + length);
            if (spoilAt >= sent && spoilAt < sent + length) {
              copy[(int) (spoilAt - sent)] ^= 1;
            }
            sent += length;
            out.write(copy);
          }
        };
    Ends sender =
        new Ends(Channels.newInputStream(back.source()), new BufferedOutputStream(counted));
    Ends receiver =
        new Ends(Channels.newInputStream(there.source()), Channels.newOutputStream(back.sink()));
    CompletableFuture<String> sending =
        CompletableFuture.supplyAsync(
            () -> failure(sender, () -> from.carrier().send(new ImageCargo(offered), sender)),
            Thread::startVirtualThread);
    return failure(receiver, () -> to.carrier().receive(new ImageCargo(expected), receiver))
        + sending.join();
  }

  private static String failure(Ends link, Work work) {
    try (InputStream _ = link.in();
        OutputStream _ = link.out()) {
      work.run();
      return "";
    } catch (IOException e) {
      return e.getMessage() + "; ";
    }
  }

  private static EngineHost host(String name, boolean containerd) {
    EngineHost host = EngineHost.start(name);
    if (containerd) {
      host.useContainerdStore();
    }
    return host;
  }

  /** With a current engine the receiver has containerd's store, and then sends a build back. */
  @Test
  void onlyMissingLayersTravelAndNothingElseIsAccepted(EngineHost first) throws IOException {
    boolean containerd =
        first.docker().ok("version", "-f", "{{.Server.APIVersion}}").compareTo("1.50") >= 0;
    try (EngineHost second = host("receiver", containerd)) {
      exchange(Side.of(first), Side.of(second), "there");
      exchange(Side.of(second), Side.of(first), "back");
    }
  }

  private void exchange(Side from, Side to, String name) throws IOException {
    from.commit("busybox", FILES, name + ":base");
    PinnedImage one = from.commit(name + ":base", "echo 1 >/v", name + ":latest");
    PinnedImage two = from.commit(name + ":base", "echo 2 >/v", name + ":latest");

    assertThat(transfer(from, to, one, two)).contains("does not have the ID " + two.id());
    spoilAt = LARGE / 2;
    assertThat(transfer(from, to, two, two)).contains("its engine cannot load the image");
    assertThat(to.engine().hasImage(two.reference())).isFalse();
    spoilAt = -1;

    // After a failure the sender has its engine export the image.
    assertThat(transfer(from, to, two, two)).isEmpty();
    assertThat(to.content(two)).isEqualTo(from.content(two));
    assertThat(transfer(from, to, one, one)).isEmpty();
    assertThat(sent).isLessThan(LARGE / 10);
    assertThat(to.content(one)).isEqualTo(from.content(one)).isNotEqualTo(to.content(two));

    ImageStore store = to.engine().images().orElseThrow();
    List<LocalImage> received =
        store.pinned().stream()
            .filter(
                it -> it.matchesReference(one.reference()) || it.matchesReference(two.reference()))
            .toList();
    assertThat(received).hasSize(2).allMatch(LocalImage::isOnlyPinned);
    received.forEach(store::remove);
    assertThat(transfer(from, to, one, one)).isEmpty();
    assertThat(sent).isGreaterThan(LARGE);
    assertThat(to.content(one)).isEqualTo(from.content(one));

    isOnlyForItsName(to, one);
    refusesAnotherArchitecture(from, to, name + ":arm");
  }

  private static void isOnlyForItsName(Side side, PinnedImage image) {
    assertThat(
            side.engine()
                .imageExchange()
                .orElseThrow()
                .pin(new PinnedImage("mine:latest", image.id())))
        .isFalse();
    String id = side.host().docker().ok("inspect", "-f", "{{.Id}}", image.tag());
    for (String other : List.of(id, id.substring(7, 19), image.tag())) {
      assertThatThrownBy(() -> side.engine().runnableImage(other))
          .hasMessage("No such image: " + other);
    }
  }

  private void refusesAnotherArchitecture(Side from, Side to, String name) throws IOException {
    Path folder = Files.createTempDirectory(from.host().folder(), "foreign");
    String script =
        """
        cd %s; head -c 1024 /dev/zero >layer.tar; sum=$(sha256sum layer.tar | cut -c -64)
        echo '{"architecture": "s390x", "os": "linux", "config": {},
          "rootfs": {"type": "layers", "diff_ids": ["sha256:'$sum'"]}}' >config.json
        echo '[{"Config": "config.json", "RepoTags": ["%s"], "Layers": ["layer.tar"]}]' >manifest.json
        tar -cf image.tar layer.tar config.json manifest.json
        """
            .formatted(folder, name);
    Ran.of(List.of("sh", "-ec", script)).orThrow();
    from.host().docker().ok("load", "-i", folder + "/image.tar");
    PinnedImage image = from.pin(name);
    assertThat(transfer(from, to, image, image))
        .contains("the image is built for linux/s390x, and the node is linux/");
  }
}
