package io.skep.model.constraint;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.util.List;
import java.util.Map;

/** Parses a placement constraint, and applies it to a node. */
public final class ConstraintTarget implements FuzzTarget {
  private static final ConstrainedNode NODE =
      new ConstrainedNode(
          "nid", "host", "10.0.0.7", "worker", "linux", "x86_64", Map.of("zone", "a"), Map.of());

  @Override
  public List<byte[]> seeds() {
    return Inputs.of(
        "node.role == worker",
        "node.labels.zone!=a",
        "engine.labels.x==(a|b)*",
        "node.ip==10.0.0.0/24",
        "NODE.IP != [fd00::1]/64",
        "node.platform.os==linux");
  }

  @Override
  public List<String> words() {
    return List.of("==", "!=", "node.", "labels.", "/", ".", ":", "::ffff:", "[", "]", "+", "33");
  }

  @Override
  public boolean accepts(byte[] input) {
    String text = new String(input, UTF_8);
    Constraint constraint;
    try {
      constraint = Constraint.parse(text);
    } catch (IllegalArgumentException refused) {
      require(
          !Constraint.parseLenient(text).matches(NODE), "an invalid constraint matches no node");
      return false;
    }
    requireEqual(Constraint.parse(constraint.toString()), constraint, "it reads the same again");
    Constraint opposite = new Constraint(constraint.key(), !constraint.equal(), constraint.value());
    require(!constraint.matches(NODE) || !opposite.matches(NODE), "no node matches == and !=");
    return true;
  }
}
