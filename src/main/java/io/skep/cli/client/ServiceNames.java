package io.skep.cli.client;

import io.skep.cli.client.KnownServices.Entry;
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

  @Option(names = "--stack", description = "if a name is both a stack and a service, use the stack")
  boolean prefersStack;

  @Option(
      names = "--service",
      description = "if a name is both a stack and a service, use the service")
  boolean prefersService;

  /**
   * A service that the arguments select, by its own name ({@code isNamed}) or through its stack. A
   * service without a stack has its own name as {@code stack}.
   */
  public record SelectedService(String id, String name, String stack, boolean isNamed) {}

  /** Returns the services in the order of the arguments; throws {@link CommandFailed}. */
  public List<SelectedService> resolve(ApiClient client) {
    if (prefersStack && prefersService) {
      throw new CommandFailed("--stack and --service (expected: at most one of them)");
    }
    KnownServices known = KnownServices.of(client);
    return names.stream().flatMap(name -> resolve(known, name)).distinct().toList();
  }

  private Stream<SelectedService> resolve(KnownServices known, String name) {
    List<Entry> ofStack = known.ofStack(name);
    List<Entry> named =
        known.all().stream()
            .filter(each -> each.name().equals(name) || each.id().equals(name))
            .toList();
    if (ofStack.isEmpty() && named.isEmpty()) {
      throw new CommandFailed(
          "no stack or service is called '"
              + name
              + "'"
              + NameHints.forServiceOrStack(known, name));
    }
    if (!ofStack.isEmpty() && !named.isEmpty() && !prefersStack && !prefersService) {
      throw new CommandFailed(name + " is both a stack and a service; add --stack or --service");
    }
    return named.isEmpty() || (prefersStack && !ofStack.isEmpty())
        ? ofStack.stream().map(each -> selected(each, false))
        : named.stream().map(each -> selected(each, true));
  }

  private static SelectedService selected(Entry service, boolean isNamed) {
    String stack = service.stack().isEmpty() ? service.name() : service.stack();
    return new SelectedService(service.id(), service.name(), stack, isNamed);
  }
}
