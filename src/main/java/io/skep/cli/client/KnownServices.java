package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.Spelling;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The services that the user may read, sorted by name. */
public record KnownServices(List<Entry> all) {
  /** {@code stack} and {@code containerName} (Compose's {@code container_name}) may be empty. */
  public record Entry(String id, String name, String stack, String containerName) {
    /** Whether the input names this service without its stack, or one of its containers. */
    private boolean matchesComposeName(String input) {
      String withoutNumber = input.replaceFirst("[-.]\\d+$", "");
      return name.endsWith("_" + input)
          || (!input.isEmpty() && input.equals(containerName))
          || name.equals(withoutNumber)
          || name.replaceFirst("_", "-").equals(withoutNumber);
    }
  }

  /** Fetches the services from the daemon; throws {@link CommandFailed}. */
  public static KnownServices of(ApiClient client) {
    List<Entry> all = new ArrayList<>();
    client.forEach("/services", service -> all.add(toEntry(service)));
    all.sort(Comparator.comparing(Entry::name));
    return new KnownServices(all);
  }

  private static Entry toEntry(JsonNode service) {
    return new Entry(
        service.path("ID").asText(),
        service.at("/Spec/Name").asText(),
        service.at("/Spec/Labels").path(ServiceSpec.STACK_LABEL).asText(),
        service.at("/Spec/Labels").path(ComposeService.CONTAINER_NAME_LABEL).asText());
  }

  public List<Entry> ofStack(String stack) {
    return all.stream().filter(each -> !stack.isEmpty() && each.stack().equals(stack)).toList();
  }

  /** Returns the service that the user probably meant by an unknown name. */
  Optional<String> suggestService(String input) {
    return all.stream()
        .filter(each -> each.matchesComposeName(input))
        .map(Entry::name)
        .findFirst()
        .or(() -> Spelling.suggest(input, all.stream().map(Entry::name).toList()));
  }

  /** Returns the stack that the user probably meant by an unknown name. */
  Optional<String> suggestStack(String input) {
    return Spelling.suggest(
        input, all.stream().map(Entry::stack).filter(stack -> !stack.isEmpty()).toList());
  }
}
