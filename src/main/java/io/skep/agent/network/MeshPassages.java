package io.skep.agent.network;

import io.skep.agent.network.TunnelAlignment.Correction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The rules in the engine's chain for users that let the swarm's packets pass its firewall. */
final class MeshPassages {
  private static final String ADD = "-A DOCKER-USER ";
  private static final String TRANSLATED = " -m conntrack --ctstate DNAT -j ACCEPT";

  /** The comment tells these rules from those of a user who has a bridge of such a name. */
  private static final String OF_OVERLAY = " -m comment --comment skep-overlay -j ACCEPT";

  private MeshPassages() {}

  /**
   * Returns what puts the rules behind those of the user.
   *
   * @param chain its present lines; none if the engine leaves the firewall alone
   * @param overlays the bridges of this node's overlay networks
   */
  static List<Correction> corrections(String tool, List<String> chain, List<String> overlays) {
    if (chain.isEmpty()) {
      return List.of();
    }
    List<String> rules =
        chain.stream()
            .filter(line -> line.startsWith(ADD))
            .map(line -> line.substring(ADD.length()))
            .toList();
    int end = rules.lastIndexOf("-j RETURN");
    int place = end < 0 ? rules.size() + 1 : end + 1;
    List<String> wanted = new ArrayList<>(ofMesh());
    overlays.forEach(bridge -> wanted.add("-i " + bridge + " -o " + bridge + OF_OVERLAY));
    List<Correction> all = new ArrayList<>();
    for (String rule : wanted) {
      if (!rules.contains(rule)) {
        String command = "%s -w -I DOCKER-USER %d %s".formatted(tool, place, rule);
        all.add(new Correction(tool + ": no " + rule, command));
      }
    }
    for (String rule : rules) {
      if (rule.matches("-i ov[0-9]+ -o ov[0-9]+" + OF_OVERLAY) && !wanted.contains(rule)) {
        all.add(new Correction(tool + ": needless " + rule, tool + " -w -D DOCKER-USER " + rule));
      }
    }
    return all;
  }

  private static List<String> ofMesh() {
    return Stream.concat(Stream.of(MeshAddresses.DEVICE), MeshAddresses.BRIDGES.stream())
        .flatMap(device -> Stream.of("-i " + device, "-o " + device))
        .map(way -> way + TRANSLATED)
        .toList();
  }

  /** Returns a script that removes all of the rules. */
  static String removal(String tool) {
    return """
        %s -w -S DOCKER-USER 2>/dev/null | sed 's/^%s//' |
          grep -x -e '-i ov[0-9]* -o ov[0-9]*%s' -e '%s' |
          while read -r rule; do %s -w -D DOCKER-USER $rule; done
        """
        .formatted(tool, ADD, OF_OVERLAY, String.join("' -e '", ofMesh()), tool);
  }
}
