package io.skep.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a spec names an image by its ID. */
final class PinnedImageTest {
  private static final String ID = "sha256:" + "0123456789ab".repeat(6).substring(0, 64);

  @ParameterizedTest
  @ValueSource(strings = {"shop:latest", "registry.test:5000/a/b:1.2-skep-x", "a/b:_"})
  void itsReferenceIsReadBack(String name) {
    PinnedImage image = new PinnedImage(name, ID);
    assertThat(image.reference()).isEqualTo(name + "-skep-0123456789ab@" + ID);
    assertThat(PinnedImage.of(image.reference())).contains(image);
    assertThat(PinnedImage.isTagOf(image.tag(), name)).isTrue();
    assertThat(PinnedImage.isTagOf(image.tag(), "shop:late")).isFalse();
  }

  @Test
  void aTagDoesNotBelongToANameThatItOnlyBeginsWith() {
    assertThat(PinnedImage.isTagOf(new PinnedImage("shop:1-skep-x", ID).tag(), "shop:1")).isFalse();
  }

  @Test
  void aLongTagLeavesRoomForTheId() {
    String name = "shop:" + "t".repeat(128);
    PinnedImage image = new PinnedImage(name, ID);
    assertThat(image.tag()).hasSameSizeAs(name);
    assertThat(PinnedImage.of(image.reference()).orElseThrow().isNamed(name)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop:1@",
        "shop:1-skep-ffffffffffff@",
        "shop-skep-0123456789ab@",
        "a/../b:1-skep-0123456789ab@",
        ""
      })
  void otherNamesAreThoseOfRegistries(String start) {
    assertThat(PinnedImage.of(start + ID)).isEmpty();
  }
}
