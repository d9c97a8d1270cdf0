package io.skep.api.service;

import io.skep.access.Kind;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.JsonResponses;
import io.skep.api.json.RenderCache;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.FilterSet;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.model.EntityKind;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceMode;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Lists, shows and removes services. A view is a snapshot of the swarm's state. */
public final class ServiceRoutes {
  private static final Set<String> FILTERS = Set.of("id", "name", "label", "mode", "runtime");

  private final ManagerGate gate;
  private final RenderCache<ServiceId, Service> cache = new RenderCache<>(ServiceJson::render);

  public ServiceRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    ServiceChanges changes = new ServiceChanges(gate);
    routes
        .get("/services", gate.withView(this::list))
        .post("/services/create", changes::create)
        .get("/services/{id}", gate.withView(this::inspect))
        .delete(
            "/services/{id}", Mutations.handlerFor(gate, EntityKind.SERVICE, ServiceRoutes::remove))
        .post("/services/{id}/update", changes::update);
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    FilterSet filters = new FilterSet(request.filters(400)).requireKnown(FILTERS);
    boolean withStatus = request.version().atLeast(1, 41) && parseFlag(request, "status");
    SwarmView view = source.get();
    List<Map.Entry<ServiceId, Versioned<Service>>> services =
        cache.sortedById(view.services()).stream()
            .filter(each -> request.canRead(Kind.SERVICE, labels(each.getValue().value())))
            .filter(each -> matchesFilters(filters, each.getKey(), each.getValue().value()))
            .toList();
    return CompletableFuture.completedFuture(
        JsonResponses.array(
            services,
            each -> {
              ServiceId id = each.getKey();
              Service service = each.getValue().value();
              byte[] json =
                  NewerApiFields.strip(
                      cache.bytes(view, id, each.getValue()), service, request.version());
              return withStatus
                  ? ServiceJson.withStatus(json, ServiceStatus.of(view, id, service))
                  : json;
            }));
  }

  private static boolean matchesFilters(FilterSet filters, ServiceId id, Service service) {
    return filters.matchesPrefix("id", id::value)
        && filters.matchesPrefix("name", service::name)
        && filters.matchesLabels("label", labels(service))
        && filters.matchesExactly("mode", () -> ServiceMode.nameOf(service.spec().mode()))
        && filters.matchesExactly("runtime", () -> "container");
  }

  private static Map<String, String> labels(Service service) {
    Map<String, String> labels = service.spec().labels();
    return labels == null ? Map.of() : labels;
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    boolean defaults = parseFlag(request, "insertDefaults");
    SwarmView view = source.get();
    Found<ServiceId, Service> found = ObjectLookup.service(view, request.variable("id"));
    byte[] json =
        defaults
            ? ServiceJson.renderWithDefaults(view, found.id(), found.entry())
            : cache.bytes(view, found.id(), found.entry());
    return CompletableFuture.completedFuture(
        JsonResponses.one(NewerApiFields.strip(json, found.value(), request.version())));
  }

  /** Parses a flag as Go does; other values are refused. */
  private static boolean parseFlag(ApiRequest request, String name) {
    String text = request.query().text(name);
    return switch (text) {
      case "", "0", "f", "F", "false", "FALSE", "False" -> false;
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      default ->
          throw new ApiException(
              400,
              "invalid value for "
                  + name
                  + ": "
                  + text
                  + ": strconv.ParseBool: parsing \""
                  + text
                  + "\": invalid syntax");
    };
  }

  private static CompletionStage<ApiResponse> remove(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    ServiceId id = ObjectLookup.service(swarm.view().current(), nameOrId).id();
    return swarm
        .commands()
        .service(id, new RemoveService(), ErrorResponses.commandMeta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireRemoved(
                  commandResult, new NotFound(EntityKind.SERVICE, id.value()));
              return ApiResponse.empty(200);
            });
  }
}
