package io.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import org.junit.jupiter.api.Test;

final class TransferProgressTest {
  private final TransferProgress progress = new TransferProgress();

  private static TransferProgress.Progress image(String name, String to) {
    PinnedImage image = new PinnedImage(name, "sha256:" + "a".repeat(64));
    return new TransferProgress.Progress(
        new NodeId("m"), new NodeId(to), new ImageCargo(image), 0, 0);
  }

  /** The second image then finds the layers that it shares with the first. */
  @Test
  void aNodeGetsOneImageAtATime() {
    TransferProgress.Progress web = image("web:1", "a");

    assertThat(progress.begin(web)).isTrue();
    assertThat(progress.begin(image("worker:1", "a"))).isFalse();
    assertThat(progress.begin(image("worker:1", "b"))).isTrue();
    progress.end(web.to(), web.cargo());
    assertThat(progress.begin(image("worker:1", "a"))).isTrue();
  }
}
