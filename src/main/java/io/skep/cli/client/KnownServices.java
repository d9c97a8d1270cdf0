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
public record KnownServices(List<Listed> all) {
  /**
   * A service in the list.
   *
   * @param stack empty if it has none
   * @param containerName the {@code container_name} from its Compose file; empty if it has none
   */
  public record Listed(String id, String name, String stack, String containerName) {
    /** Whether the input names this service without its stack, or one of its containers. */
    private boolean isMeantBy(String asked) {
      String withoutSlot = asked.replaceFirst("[-.]\\d+$", "");
      return name.endsWith("_" + asked)
          || (!asked.isEmpty() && asked.equals(containerName))
          || name.equals(withoutSlot)
          || name.replaceFirst("_", "-").equals(withoutSlot);
    }
  }

  /** Fetches the services from the daemon; throws {@link CommandFailed}. */
  public static KnownServices of(ApiClient client) {
    List<Listed> all = new ArrayList<>();
    client.forEach("/services", service -> all.add(listed(service)));
    all.sort(Comparator.comparing(Listed::name));
    return new KnownServices(all);
  }

  private static Listed listed(JsonNode service) {
    return new Listed(
        service.path("ID").asText(),
        service.at("/Spec/Name").asText(),
        service.at("/Spec/Labels").path(ServiceSpec.STACK_LABEL).asText(),
        service.at("/Spec/Labels").path(ComposeService.CONTAINER_NAME_LABEL).asText());
  }

  /** Returns the services of a stack; none if there is no such stack. */
  public List<Listed> ofStack(String stack) {
    return all.stream().filter(each -> !stack.isEmpty() && each.stack().equals(stack)).toList();
  }

  /** Returns the service that the user probably meant by an unknown name. */
  Optional<String> meantService(String asked) {
    return all.stream()
        .filter(each -> each.isMeantBy(asked))
        .map(Listed::name)
        .findFirst()
        .or(() -> Spelling.meant(asked, all.stream().map(Listed::name).toList()));
  }

  /** Returns the stack that the user probably meant by an unknown name. */
  Optional<String> meantStack(String asked) {
    return Spelling.meant(
        asked, all.stream().map(Listed::stack).filter(stack -> !stack.isEmpty()).toList());
  }
}
