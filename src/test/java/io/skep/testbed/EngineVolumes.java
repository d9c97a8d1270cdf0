package io.skep.testbed;

import io.skep.api.http.FakeEngine;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/** What a {@link FakeEngine} answers that has local volumes with these names, and nothing else. */
public record EngineVolumes(Set<String> names) implements FakeEngine.Script {
  /** Starts with some volumes. */
  public EngineVolumes(String... names) {
    this(new ConcurrentSkipListSet<>(List.of(names)));
  }

  @Override
  public void run(FakeEngine.Conversation asked) throws IOException {
    String target = asked.request().target();
    String path = target.replaceFirst("\\?.*", "");
    String name = path.substring(path.lastIndexOf('/') + 1);
    String body = asked.body();
    boolean removes = asked.request().method().equals("DELETE");
    if (path.endsWith("/volumes")) {
      asked.answer(
          200,
          names.stream()
              .map(EngineVolumes::json)
              .collect(Collectors.joining(",", "{\"Volumes\":[", "],\"Warnings\":null}")));
    } else if (path.endsWith("/volumes/create")) {
      String made = LocalDaemon.json(body).path("Name").asText();
      names.add(made);
      asked.answer(201, json(made));
    } else if (path.endsWith("/networks")) {
      asked.answer(200, "[]");
    } else if (removes && (names.remove(name) || target.contains("force=1"))) {
      asked.head("HTTP/1.1 204 No Content");
    } else if (names.contains(name)) {
      asked.answer(200, json(name));
    } else {
      asked.answer(404, "{\"message\":\"get %s: no such volume\"}".formatted(name));
    }
  }

  private static String json(String name) {
    return "{'Driver':'local','Labels':null,'Mountpoint':'/v','Name':'%s','Options':null,'Scope':'local'}"
        .formatted(name)
        .replace('\'', '"');
  }
}
