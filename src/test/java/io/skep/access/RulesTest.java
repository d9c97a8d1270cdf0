package io.skep.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RulesTest {
  private static final String TEAM =
      "read,logs,create,update,delete,use,exec:service,network,secret,config:team=a";

  @ParameterizedTest
  @CsvSource({
    "shop_data, true",
    "shop_, true",
    "shop_{{.Task.Slot}}, true",
    "shop_db-{{ .Node.Hostname }}, true",
    "shop, false",
    "bank_shop_data, false",
    "shop_/../bank, false",
    "shop_{{.Service.Labels.path}}, false",
    "{{.Service.Name}}_data, false"
  })
  void aStarStandsForTheRestOfAVolumesName(String name, boolean allowed) {
    assertThat(rights("use:volume:name=shop_*").allows(volume(name))).isEqualTo(allowed);
  }

  @Test
  void aStarInTheLabelOfAnotherKindIsJustAStar() {
    assertThat(rights("read:service:name=a*").allows(read(Map.of("name", "ab")))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "use:volume:team=a",
        "use:volume:name=*_data",
        "use:volume:name=a,team=a",
        "read:volume:name=a",
        "read:swarm:team=a",
        "read,logs:container,image:team=a",
        "create:history:team=a",
        "privileged:node:zone=a",
        "exec:secret",
        "use:service",
        "read:host"
      })
  void aRuleThatCanNeverMatchIsNamed(String rule) {
    assertThat(UnmatchableRules.checkRoleRule(Rule.parse(rule)).orElseThrow())
        .contains(rule, "can never match", "expected");
  }

  @ParameterizedTest
  @ValueSource(strings = {TEAM, "*:*:team=a", "read:history:team=a", "use:volume:name=a_*"})
  void aRuleThatCanMatchIsKept(String rule) {
    assertThat(UnmatchableRules.checkRoleRule(Rule.parse(rule))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"read:service, true", "delete:volume, true", "delete:node, false", "*:*, false"})
  void onlyChangesOfTheSwarmCanBeProtected(String rule, boolean useless) {
    assertThat(UnmatchableRules.checkProtectionRule(Rule.parse(rule)).isPresent())
        .isEqualTo(useless);
  }

  @Test
  void rightsIncludeNarrowerOnes() {
    Rights team = rights(TEAM, "use:volume:name=a_*");
    assertThat(team.includes(rights("read:service:team=a,env=test", "use:volume:name=a_db*")))
        .isTrue();
    for (String wider : new String[] {"read:service", "read:node:team=a", "use:volume:name=a*"}) {
      assertThat(team.includes(rights(wider))).as(wider).isFalse();
    }
  }

  @Test
  void aClientSeesWhatItMightReadAndItsOwnAffairs() {
    HistoryVisibility team = new HistoryVisibility("alice", rights(TEAM));
    assertThat(team.canSeeObject(Kind.SERVICE, Map.of("team", "a"))).isTrue();
    assertThat(team.canSee(Topic.ownedBy("alice"))).isTrue();
    assertThat(
            Stream.of(
                Topic.of(Kind.SERVICE, Map.of("team", "b")),
                Topic.of(Kind.SERVICE, null),
                Topic.of(Kind.NODE, Map.of("team", "a")),
                Topic.ownedBy("bob"),
                Topic.RESTRICTED))
        .noneMatch(team::canSee)
        .allMatch(new HistoryVisibility("eve", rights("read:history"))::canSee);
  }

  @Test
  void historyWithLabelsIsThatOfObjectsWithThem() {
    HistoryVisibility auditor = new HistoryVisibility("eve", rights("read:history:team=a"));
    assertThat(auditor.canSeeObject(Kind.SECRET, Map.of("team", "a"))).isTrue();
    assertThat(auditor.canSeeObject(Kind.SECRET, null)).isFalse();
    assertThat(auditor.isUnrestricted()).isFalse();
  }

  @Test
  void aDenialNamesTheObjectAndWhatItLacks() {
    Rights team = rights(TEAM, "use:volume:name=a_*");
    assertThat(MissingRight.describe(team, read(Map.of()), "web"))
        .isEqualTo("read:service for the service web: it needs the label team=a");
    assertThat(MissingRight.describe(team, volume("b_data"), ""))
        .isEqualTo("use:volume for the volume b_data: its name must match a_*");
    assertThat(MissingRight.describe(team, new Action(Verb.READ, Kind.SERVICE), ""))
        .isEqualTo("read:service without labels");
  }

  private static Action read(Map<String, String> labels) {
    return new Action(Verb.READ, Kind.SERVICE, labels);
  }

  private static Action volume(String name) {
    return new Action(Verb.USE, Kind.VOLUME, Map.of("name", name));
  }

  private static Rights rights(String... rules) {
    return new Rights(Stream.of(rules).map(Rule::parse).toList());
  }
}
