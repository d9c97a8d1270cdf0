package io.skep.audit.difference;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.model.json.SpecJson;
import io.skep.model.stack.StackSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Compares specs entry by entry: variables and labels by name, mounts by target, and so on. */
public record Differences(UnaryOperator<String> networkNameById, SecretMasking masking) {
  /** Returns an instance that looks up network names in these swarm states, in order. */
  public static Differences of(SecretMasking masking, SwarmView... views) {
    return new Differences(
        id ->
            Stream.of(views)
                .flatMap(view -> view.shared().nameOf(EntityKind.NETWORK, id).stream())
                .findFirst()
                .orElse(id),
        masking);
  }

  public List<Difference> between(Record from, Record to) {
    return from.equals(to) ? List.of() : between(SpecJson.tree(from), SpecJson.tree(to));
  }

  public List<Difference> between(JsonNode from, JsonNode to) {
    List<Difference> all = Comparison.of(from, to, networkNameById, masking);
    return all.stream().filter(each -> !repeatsImage(each, all)).toList();
  }

  // Whether a change of a stack's image label only repeats that of the image, digest aside.
  private static boolean repeatsImage(Difference label, List<Difference> all) {
    return label.key().equals(StackSpec.IMAGE_LABEL)
        && all.stream()
            .filter(each -> each.field().equals("image"))
            .anyMatch(image -> (image.to() + "@").startsWith(label.to() + "@"));
  }
}
