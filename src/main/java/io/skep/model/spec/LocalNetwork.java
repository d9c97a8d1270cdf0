package io.skep.model.spec;

import java.util.List;
import java.util.stream.Stream;

/**
 * A network that is local to a task's node, such as a bridge shared with standalone containers. In
 * {@link ContainerOption#LOCAL_NETWORKS} it is written {@code NAME[@ADDRESS] [ALIAS...]}. The
 * address is empty if Docker Engine chooses it.
 */
public record LocalNetwork(String name, String address, List<String> aliases) {
  static final String SYNTAX =
      ContainerOption.Syntax.NAME
          + "(?:@"
          + ContainerOption.Syntax.IPV4
          + ")?(?: "
          + ContainerOption.Syntax.NAME
          + ")*+";

  public LocalNetwork {
    aliases = List.copyOf(aliases);
  }

  /** Parses the option's value, which must be valid or empty. */
  public static List<LocalNetwork> parse(String value) {
    return Stream.of(value.split(",", -1))
        .filter(entry -> !entry.isEmpty())
        .map(entry -> List.of(entry.split(" ", -1)))
        .map(
            words -> {
              String[] nameAndAddress = words.getFirst().split("@", 2);
              return new LocalNetwork(
                  nameAndAddress[0],
                  nameAndAddress.length > 1 ? nameAndAddress[1] : "",
                  words.subList(1, words.size()));
            })
        .toList();
  }

  /** Returns this network's entry in the option's value. */
  public String text() {
    return (name + (address.isEmpty() ? "" : "@" + address) + " " + String.join(" ", aliases))
        .strip();
  }
}
