package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The commands for {@code nft} change exactly what differs. */
final class RulesetTest {
  private static final String DECLARED = "map vips { type ipv4_addr : verdict; }\n";
  private static final String HOOKS = "chain out { type nat hook output priority -101; }\n";

  private static Ruleset of(String... services) {
    Ruleset.Builder table = new Ruleset.Builder();
    for (String service : services) {
      String[] parts = service.split(" to ", -1);
      table.rule("to_" + parts[0], "dnat ip to " + parts[1]);
      table.element("vips", parts[0], "goto to_" + parts[0]);
    }
    return table.build("inet skep", DECLARED, HOOKS);
  }

  @Test
  void aWholeTableReplacesWhatWasThere() {
    assertThat(of("10.0.1.2 to 10.0.1.3").replaceScript())
        .isEqualTo(
            """
            table inet skep
            delete table inet skep
            table inet skep {
            map vips { type ipv4_addr : verdict; }
            chain to_10.0.1.2 {
            dnat ip to 10.0.1.3
            }
            chain out { type nat hook output priority -101; }
            }
            add element inet skep vips { 10.0.1.2 : goto to_10.0.1.2 }
            """);
  }

  @Test
  void anotherTaskChangesOneChainAlone() {
    assertThat(of("a to 1", "b to 3").updateScript(of("a to 1", "b to 2")))
        .isEqualTo(
            """
            add chain inet skep to_b
            flush chain inet skep to_b
            add rule inet skep to_b dnat ip to 3
            """);
  }

  /** The kernel refuses to delete a chain that an element still refers to. */
  @Test
  void anElementGoesBeforeItsChainAndComesAfterIt() {
    assertThat(of("b to 2").updateScript(of("a to 1")))
        .isEqualTo(
            """
            add chain inet skep to_b
            flush chain inet skep to_b
            add rule inet skep to_b dnat ip to 2
            delete element inet skep vips { a }
            add element inet skep vips { b : goto to_b }
            delete chain inet skep to_a
            """);
  }

  @Test
  void equalTablesNeedNoCommand() {
    assertThat(of("a to 1").updateScript(of("a to 1"))).isEmpty();
  }
}
