package io.skep.docs;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A key or block of {@code reference.conf}, as it is written there.
 *
 * @param value the default; empty for a block
 * @param comment the comment right above it, on one line
 */
record Setting(String key, String value, String comment) {
  static final Path FILE = Path.of("src/main/resources/reference.conf");

  boolean isBlock() {
    return value.isEmpty();
  }

  /** Returns Skep's keys and blocks in the order of the file. */
  static List<Setting> all() {
    List<Setting> all = new ArrayList<>();
    Deque<String> blocks = new ArrayDeque<>();
    List<String> comment = new ArrayList<>();
    for (String line : Sources.read(FILE).lines().map(String::strip).toList()) {
      if (line.startsWith("#")) {
        comment.add(line.substring(1).strip());
        continue;
      }
      if (line.equals("}")) {
        blocks.pop();
      } else if (!line.isEmpty() && !line.startsWith("include ")) {
        String[] parts = line.split(" = | \\{$", 2);
        String key = blocks.isEmpty() ? parts[0] : blocks.peek() + "." + parts[0];
        Setting setting = new Setting(key, parts[1], String.join(" ", comment));
        all.add(setting);
        if (setting.isBlock()) {
          blocks.push(key);
        }
      }
      comment.clear();
    }
    return all.stream().filter(setting -> setting.key.startsWith("skep.")).toList();
  }
}
