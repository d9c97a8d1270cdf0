package io.skep.audit.proof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.fuzz.Inputs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A small file cannot make the reader of an export run out of memory. */
final class ExportReaderTest {
  private static ExportReader reader(String lines) throws IOException, VerificationException {
    return new ExportReader(new ByteArrayInputStream(Inputs.gzip(lines.getBytes(ISO_8859_1))));
  }

  @Test
  void anEndlessLineIsRefused() throws IOException, VerificationException {
    ExportReader reader = reader("a".repeat(LineLimitReader.MAX_LINE_LENGTH + 1));

    assertThatThrownBy(reader::next)
        .isInstanceOf(VerificationException.class)
        .hasMessageEndingWith("a line is too long (expected: <= 25165824 characters)");
  }

  @Test
  void onlyAnEventCanBeLarge() throws IOException, VerificationException {
    byte[] event = ExportLines.event(ExportTarget.event(1).toBytes(), new byte[2 << 20]);
    ExportReader reader =
        reader(new String(event, ISO_8859_1) + "[" + "[],".repeat(1 << 19) + "[]]\n");

    assertThat(reader.nextEvent().payload()).hasSize(2 << 20);
    assertThat(reader.next()).isEqualTo(ExportReader.NoLine.UNREADABLE);
  }
}
