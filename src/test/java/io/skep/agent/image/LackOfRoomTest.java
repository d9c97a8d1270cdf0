package io.skep.agent.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.InsufficientSpaceException;
import io.skep.agent.transfer.Link;
import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import io.skep.protocol.ImageCargo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An image comes to a node whose disk is below the threshold of the cleanup, but too full for it.
 */
final class LackOfRoomTest {
  private static final PinnedImage IMAGE = new PinnedImage("shop:1", "sha256:" + "a".repeat(64));
  private static final String FULL = "write /var/lib/docker/tmp: no space left on device";

  @TempDir Path folder;
  private FakeNode node;
  private String loadError = "";
  private int pulls;

  /** 70 of 100 bytes are used, and 10 can be freed. */
  @BeforeEach
  void threeImagesOfWhichOneIsNeeded() {
    node = new FakeNode(folder);
    node.otherBytes = 55;
    List.of("v1", "v2", "v3").forEach(node::pull);
    node.needed.add("v3");
  }

  @Test
  void aSentImageGetsItsRoomAndNoMore() throws IOException {
    node.enableCleanup();
    receive(33);
    assertThat(node.stored).containsOnlyKeys("v2", "v3");
  }

  @Test
  void aRefusalSaysWhyTheOtherImagesStay() {
    node.enableCleanup();
    assertThatThrownBy(() -> receive(41))
        .hasMessageStartingWith("no space left for the image; the image cleanup has removed")
        .hasMessageContaining("needed by services: 1");
    assertThat(node.stored).containsOnlyKeys("v3");
  }

  @Test
  void aRefusalSaysThatTheLeaderIsMissing() {
    node.enableCleanup();
    node.led = false;
    assertThatThrownBy(() -> receive(33)).hasMessageEndingWith("from the leader: no leader");
  }

  @Test
  void aRefusalSaysHowToTurnTheCleanupOn() {
    assertThatThrownBy(() -> receive(33)).hasMessageContaining("skep.image-cleanup.enabled = on");
    assertThat(node.stored).hasSize(3);
  }

  @Test
  void aLoadThatFillsTheDiskMakesRoomForTheNextAttempt() {
    node.enableCleanup();
    loadError = FULL;
    assertThatThrownBy(() -> receive(1)).hasMessageContainingAll(FULL, "image cleanup has removed");
    assertThat(node.stored).containsOnlyKeys("v3");
  }

  @Test
  void aPullIsRepeatedAfterTheCleanup() {
    node.enableCleanup();
    pull(33);
    assertThat(node.stored).containsOnlyKeys("v3", "v4");
  }

  @Test
  void aPullIsNotRepeatedIfNothingWasRemoved() {
    assertThatThrownBy(() -> pull(33)).hasMessageContainingAll(FULL, "the image cleanup is off");
    assertThat(pulls).isOne();
  }

  @Test
  void aPullThatStillLacksRoomSaysWhyTheOtherImagesStay() {
    node.enableCleanup();
    assertThatThrownBy(() -> pull(41)).hasMessageContainingAll(FULL, "needed by services: 1");
    assertThat(pulls).isEqualTo(2);
  }

  private void pull(long bytes) {
    node.images.pull(
        FakeNode.name("v4"),
        () -> {
          pulls++;
          if (node.disk().available() < bytes) {
            throw EngineException.refused(FULL);
          }
          node.download("v4");
        });
  }

  private void receive(long bytes) throws IOException {
    Optional<ImageExchange> exchange = Optional.of(new Exchange(bytes));
    Engine engine =
        (Engine)
            Proxy.newProxyInstance(
                Engine.class.getClassLoader(),
                new Class<?>[] {Engine.class},
                (_, _, _) -> exchange);
    // An offer with an empty configuration and no layers.
    Link link = new Ends(new ByteArrayInputStream(new byte[8]), OutputStream.nullOutputStream());
    new ImageCarrier(engine, node.images).receive(new ImageCargo(IMAGE), link);
  }

  private record Ends(InputStream in, OutputStream out) implements Link {
    @Override
    public void progress(long done, long total) {}
  }

  /** Loads an image that needs this many free bytes. */
  private final class Exchange implements ImageExchange, ImageExchange.Load {
    private final long bytes;

    Exchange(long bytes) {
      this.bytes = bytes;
    }

    @Override
    public Load load(PinnedImage image, byte[] config, List<Layer> layers) throws IOException {
      if (node.disk().available() < bytes) {
        throw new InsufficientSpaceException("no space left for the image", bytes);
      }
      return this;
    }

    @Override
    public void finish() throws IOException {
      if (!loadError.isEmpty()) {
        throw new IOException(loadError);
      }
    }

    @Override
    public Set<Layer> missing() {
      return Set.of();
    }

    @Override
    public OutputStream layer(Layer layer) {
      return OutputStream.nullOutputStream();
    }

    @Override
    public void close() {}

    @Override
    public Optional<FoundImage> find(String name) {
      return Optional.empty();
    }

    @Override
    public boolean pin(PinnedImage image) {
      return false;
    }

    @Override
    public ImageSource open(PinnedImage image, boolean exported) throws IOException {
      throw new IOException("it has no image");
    }
  }
}
