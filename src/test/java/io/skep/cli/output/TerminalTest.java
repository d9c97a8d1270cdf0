package io.skep.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.skep.cli.Main;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A label with an escape and a line feed once wrote lines of its own into the auditor's log. */
@Tag("integration")
final class TerminalTest {
  private static final String ACTIVE =
      new String(new int[] {0x1b, '\r', 0x9b, 0x202e, 0x2028}, 0, 5);
  private static final String HOSTILE = "x" + ACTIVE + "\nFORGED";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log",
        "why web",
        "timeline --at 2026-01-01T00:00:00Z",
        "diff --from 1",
        "undo r1",
        "revisions web",
        "history service web",
        "explain web.1",
        "health",
        "plan drain n1",
        "subscription ls"
      })
  void whatUsersWroteStaysText(String command) throws IOException {
    for (String form : List.of(command, command + " --json")) {
      assertThat(run(form, 200))
          .as(form)
          .containsIgnoringCase("x\\u001b")
          .doesNotContainPattern("[" + ACTIVE + "]|(?m)^FORGED");
    }
    assertThat(run(command, 400)).doesNotContainPattern("[" + ACTIVE + "]|(?m)^FORGED");
  }

  @Test
  void columnsAreAlignedByWhatIsShown() {
    Table table = new Table("A", "B");
    table.add("a\nb", "1");
    table.add("日本", "2");
    StringWriter text = new StringWriter();
    table.print(new PrintWriter(text));
    assertThat(text).hasToString("A     B\na\\nb  1\n日本  2\n");
  }

  /** Returns an answer that has the hostile text in the fields of all these commands. */
  private static String answer(String path) {
    ObjectNode entry =
        PlainJson.MAPPER.createObjectNode().put("index", 1).put("time", "2026-01-01T00:00:00Z");
    for (String field : "name subject text changed message state reason cause status".split(" ")) {
      entry.put(field, HOSTILE);
    }
    entry.putObject("told").put("by", HOSTILE).put("subject", HOSTILE).put("what", HOSTILE);
    if (path.endsWith("/events")) {
      return "id: 1\ndata: " + entry + "\n\n";
    }
    ObjectNode all = entry.deepCopy();
    for (String list : "revisions changes because steps nodes subscriptions".split(" ")) {
      all.putArray(list).add(entry);
    }
    all.putArray("warnings").add(HOSTILE);
    return all.toString();
  }

  private static String run(String command, int status) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = answer(exchange.getRequestURI().getPath()).getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      StringWriter text = new StringWriter();
      Main.commandLine()
          .setOut(new PrintWriter(text))
          .setErr(new PrintWriter(text))
          .execute((command + " -H tcp://127.0.0.1:" + server.getAddress().getPort()).split(" "));
      return text.toString();
    } finally {
      server.stop(0);
    }
  }
}
