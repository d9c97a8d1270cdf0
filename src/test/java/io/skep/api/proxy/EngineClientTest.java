package io.skep.api.proxy;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.http.FakeEngine;
import io.skep.api.http.message.Headers;
import java.nio.file.Path;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EngineClientTest {
  /** More than a unix socket buffers, so that a part of it cannot be written. */
  private static final int LARGE = 8 << 20;

  @TempDir private Path folder;

  @Test
  void aResponseCountsEvenIfTheEngineHasNotReadTheWholeRequest() throws Exception {
    try (FakeEngine engine = FakeEngine.start(folder)) {
      engine.does(conversation -> conversation.answer(400, "too large"));

      EngineClient.Response answer = send(engine);

      assertThat(answer.head().status()).isEqualTo(400);
      assertThat(answer.body().utf8String()).isEqualTo("too large");
    }
  }

  private static EngineClient.Response send(FakeEngine engine) throws Exception {
    return await(
        new EngineClient(engine.address())
            .send("POST", "/networks/create", Headers.NONE, ByteString.fromArray(new byte[LARGE])));
  }
}
