package io.skep.api;

import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretBox;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Stores secrets without encryption. An empty payload stands for one whose key is gone. */
public final class PlainBox implements SecretBox {
  @Override
  public Sealed seal(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new Sealed(Base64.getEncoder().encodeToString(bytes));
  }

  @Override
  public String decrypt(Sealed sealed) {
    return new String(Base64.getDecoder().decode(sealed.base64()), StandardCharsets.UTF_8);
  }

  @Override
  public SealedBytes sealPayload(String object, byte[] payload) {
    return new SealedBytes(payload);
  }

  @Override
  public Optional<byte[]> decryptPayload(String object, SealedBytes sealed) {
    return Optional.of(sealed.bytes()).filter(bytes -> bytes.length > 0);
  }
}
