package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The reference of settings is generated from {@code reference.conf}. */
final class SettingsPageTest {
  private record Section(String block, String title) {}

  /** In the order of the page. Keys in no block come first, as "General". */
  private static final List<Section> SECTIONS =
      List.of(
          new Section("skep.tls", "Remote clients"),
          new Section("skep.oidc", "Single sign-on"),
          new Section("skep.limits", "Limits"),
          new Section("skep.nodes", "Node failures"),
          new Section("skep.autoscale", "Autoscaling"),
          new Section("skep.secret-drivers", "Secret drivers"),
          new Section("skep.backup", "Backups"),
          new Section("skep.retention", "Retention"),
          new Section("skep.last-output", "Last output"),
          new Section("skep.volumes", "Cluster volumes"),
          new Section("skep.image-cleanup", "Image cleanup"),
          new Section("skep.node-login", "Logins for registries"),
          new Section("skep.usage", "Samples of processor and memory"),
          new Section("skep.checkpoints", "Checkpoints"),
          new Section("skep.raft-journal", "Raft"),
          new Section("skep.cassandra", "Cassandra"),
          new Section("skep.trail", "Audit trail in Cassandra"),
          new Section("skep.agent", "Agent"),
          new Section("skep.session", "Sessions"),
          new Section("skep.gossip", "Gossip"),
          new Section("skep.control", "Control port"),
          new Section("skep.renewal", "Certificate renewal"),
          new Section("skep.entity", "Entities"));

  private final List<Setting> all = Setting.all();

  @Test
  void thePageIsUpToDate() throws IOException {
    Markdown page = new Markdown();
    page.heading(2, "General");
    page.list(items(shown().stream().filter(key -> !hasSection(key)).toList()));
    for (Section section : SECTIONS) {
      page.heading(2, section.title());
      all.stream()
          .filter(block -> block.key().equals(section.block()))
          .forEach(block -> page.paragraph(prose(block)));
      page.list(items(shown().stream().filter(key -> isIn(key, section.block())).toList()));
    }
    new GeneratedPage(Path.of("docs/reference/settings.md"))
        .check("reference.conf", page.toString());
  }

  @Test
  void everyKeyHasAComment() {
    assertThat(all.stream().filter(key -> !key.isBlock() && key.comment().isEmpty()))
        .as("keys of %s without a comment", Setting.FILE)
        .isEmpty();
  }

  @Test
  void everyBlockHasASection() {
    assertThat(all.stream().filter(Setting::isBlock))
        .allMatch(SettingsPageTest::hasSection, "is in SECTIONS");
  }

  @Test
  void theKeysAreThoseThatTheDaemonSees() {
    assertThat(all.stream().filter(key -> !key.isBlock()).map(Setting::key))
        .containsExactlyInAnyOrderElementsOf(
            ConfigFactory.parseString(Sources.read(Setting.FILE).replaceAll("(?m)^include .*", ""))
                .entrySet()
                .stream()
                .map(Map.Entry::getKey)
                .toList());
  }

  private List<Setting> shown() {
    return all.stream().filter(key -> !key.isBlock()).toList();
  }

  private static List<String> items(List<Setting> keys) {
    return keys.stream()
        .map(key -> "**`%s`** (default: `%s`). %s".formatted(key.key(), key.value(), prose(key)))
        .toList();
  }

  private static String prose(Setting setting) {
    return Markdown.withCode(setting.comment())
        .replaceAll("docs/([\\w/-]+\\.md)", "[$1](../$1)")
        .replaceAll("deploy/[\\w/-]+\\.cql", "[$0](../../$0)");
  }

  private static boolean hasSection(Setting setting) {
    return SECTIONS.stream().anyMatch(section -> isIn(setting, section.block()));
  }

  private static boolean isIn(Setting setting, String path) {
    return (setting.key() + ".").startsWith(path + ".");
  }
}
