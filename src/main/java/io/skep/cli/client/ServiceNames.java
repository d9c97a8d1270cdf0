package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.Spelling;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a command that takes whole stacks as well as single services. */
public final class ServiceNames {
  @Parameters(
      paramLabel = "STACK|SERVICE",
      arity = "1..*",
      description = "the names of stacks, or the full names of services, such as shop_web")
  List<String> names = List.of();

  @Option(names = "--stack", description = "take a name that has both meanings for the stack")
  boolean prefersStack;

  @Option(names = "--service", description = "take such a name for the service")
  boolean prefersService;

  /**
   * A service that the arguments stand for.
   *
   * @param stack its own name if it has no stack
   * @param isNamed false if only its stack was named
   */
  public record Match(String id, String name, String stack, boolean isNamed) {}

  private record Listed(String id, String name, String stack, String containerName) {
    /** Users of Compose name a service without its stack, or by one of its containers. */
    boolean isMeantBy(String asked) {
      String withoutSlot = asked.replaceFirst("[-.]\\d+$", "");
      return name.equals(stack + "_" + asked)
          || (!asked.isEmpty() && asked.equals(containerName))
          || name.equals(withoutSlot)
          || name.replaceFirst("_", "-").equals(withoutSlot);
    }

    Match match(boolean isNamed) {
      return new Match(id, name, stack.isEmpty() ? name : stack, isNamed);
    }
  }

  /** Returns the services in the order of the arguments; throws {@link CommandFailed}. */
  public List<Match> resolve(ApiClient client) {
    if (prefersStack && prefersService) {
      throw new CommandFailed("--stack and --service (expected: at most one of them)");
    }
    List<Listed> all = new ArrayList<>();
    client.forEach("/services", service -> all.add(listed(service)));
    all.sort(Comparator.comparing(Listed::name));
    return names.stream().flatMap(name -> resolve(all, name)).distinct().toList();
  }

  private static Listed listed(JsonNode service) {
    return new Listed(
        service.path("ID").asText(),
        service.at("/Spec/Name").asText(),
        service.at("/Spec/Labels").path(ServiceSpec.STACK_LABEL).asText(),
        service.at("/Spec/Labels").path(ComposeService.CONTAINER_NAME_LABEL).asText());
  }

  private Stream<Match> resolve(List<Listed> all, String name) {
    List<Listed> ofStack =
        all.stream().filter(each -> !name.isEmpty() && each.stack().equals(name)).toList();
    List<Listed> named =
        all.stream().filter(each -> each.name().equals(name) || each.id().equals(name)).toList();
    if (ofStack.isEmpty() && named.isEmpty()) {
      throw new CommandFailed("no stack or service is called '" + name + "'" + hint(all, name));
    }
    if (!ofStack.isEmpty() && !named.isEmpty() && !prefersStack && !prefersService) {
      throw new CommandFailed(name + " is both a stack and a service; add --stack or --service");
    }
    return named.isEmpty() || (prefersStack && !ofStack.isEmpty())
        ? ofStack.stream().map(each -> each.match(false))
        : named.stream().map(each -> each.match(true));
  }

  private static String hint(List<Listed> all, String name) {
    List<String> known =
        all.stream().flatMap(each -> Stream.of(each.name(), each.stack())).distinct().toList();
    return all.stream()
        .filter(each -> each.isMeantBy(name))
        .map(Listed::name)
        .findFirst()
        .or(() -> Spelling.meant(name, known).filter(meant -> !meant.isEmpty()))
        .map(meant -> "; did you mean " + meant + "?")
        .orElse("");
  }
}
