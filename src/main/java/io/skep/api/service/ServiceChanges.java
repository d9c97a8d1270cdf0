package io.skep.api.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.resource.Versions;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.AutomationNotices;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.UpdateService.Source;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Rejection;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.SocketLabels;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.state.RollbackLogin;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Creates and updates services. */
public final class ServiceChanges {
  private static final String AUTH = "X-Registry-Auth";
  private static final Set<String> AUTH_FROM = Set.of("", "spec", "previous-spec");
  private static final Set<String> PREDEFINED = Set.of("ingress", "host", "bridge", "none");
  private final Gate gate;

  ServiceChanges(Gate gate) {
    this.gate = gate;
  }

  CompletionStage<ApiResponse> create(ApiRequest request) {
    ServiceSpec sent = DockerMapper.serviceSpec(request.json(), request.version());
    ActiveSwarm swarm = gate.manager();
    ServiceId id = new ServiceId(swarm.ids().next());
    String name = sent.name();
    return Mutations.run(
        swarm,
        request,
        EntityKind.SERVICE,
        name == null ? "" : name,
        () -> {
          ServiceSpec spec = checked(swarm.view().current(), sent, null);
          CreateService command = new CreateService(spec, sentAuth(swarm, request));
          if (request.isDryRun()) {
            return DryRun.of(swarm, id, command, request);
          }
          return swarm
              .commands()
              .service(id, command, ErrorResponses.meta(request))
              .thenApply(
                  commandResult -> {
                    ErrorResponses.requireDone(commandResult);
                    return ApiResponse.json(
                        201,
                        new Created(
                            id.value(),
                            ServiceWarnings.of(swarm, spec, AutomationNotices.of(spec))));
                  });
        });
  }

  private record Created(
      @JsonProperty("ID") String id,
      @JsonProperty("Warnings") @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable List<String> warnings) {}

  private record Updated(@JsonProperty("Warnings") @Nullable List<String> warnings) {}

  CompletionStage<ApiResponse> update(ApiRequest request) {
    ServiceSpec sent = DockerMapper.serviceSpec(request.json(), request.version());
    long version = Versions.parse(request, "service");
    ActiveSwarm swarm = gate.manager();
    String asked = request.variable("id");
    return Mutations.run(
        swarm,
        request,
        EntityKind.SERVICE,
        asked,
        () -> update(swarm, request, sent, version, asked));
  }

  private static CompletionStage<ApiResponse> update(
      ActiveSwarm swarm, ApiRequest request, ServiceSpec sent, long version, String asked) {
    SwarmView view = swarm.view().current();
    requireUnmoved(sent);
    requireReadable(sent);
    Found<ServiceId, Service> found = ObjectLookup.service(view, asked);
    requireOptions(request, found.value());
    Service service = found.value();
    ServiceSpec spec = checked(view, sent, found);
    long seen = ServiceVersions.revision(found.entry(), version);
    boolean back = request.query().text("rollback").equals("previous");
    UpdateService update =
        new UpdateService(spec, seen, auth(swarm, request, service), source(sent));
    ServiceCommand command =
        back
            ? new RollBackService(
                seen, manualRollback(request), RollbackLogin.stays(view, found.id()))
            : update;
    if (request.isDryRun()) {
      return DryRun.of(swarm, found.id(), command, request);
    }
    return swarm
        .commands()
        .service(found.id(), command, ErrorResponses.meta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireDone(commandResult);
              return back
                  ? updated()
                  : ApiResponse.json(
                      200,
                      new Updated(
                          ServiceWarnings.of(swarm, spec, AutomationNotices.of(service, update))));
            });
  }

  /**
   * Returns the spec that an update of a service would store; throws {@link ApiException} if the
   * update would be refused.
   *
   * @param view has the networks that the spec names
   */
  public static ServiceSpec updated(
      SwarmView view, Found<ServiceId, Service> before, ServiceSpec sent) {
    requireUnmoved(sent);
    requireReadable(sent);
    ServiceSpec spec = checked(view, sent, before);
    Service service = before.value();
    UpdateService update = new UpdateService(spec, service.revision(), null, source(sent));
    if (new ServiceDecider(before.id().value()).decide(service, update)
        instanceof Decision.Refused<ServiceEvent> refused) {
      throw ErrorResponses.of(refused.why());
    }
    return AutomatedSpecs.updated(service, update);
  }

  /** Returns where the client has a spec from. */
  public static Source source(ServiceSpec sent) {
    return ServiceSpecs.wasRead(sent) ? Source.EDITED : Source.DECLARED;
  }

  /** The response to a successful update. */
  public static ApiResponse updated() {
    return ApiResponse.json(200, new Updated(null));
  }

  private static UpdateStatus manualRollback(ApiRequest request) {
    return new UpdateStatus(
        UpdateState.ROLLBACK_STARTED, request.receivedAt(), null, "manually requested rollback");
  }

  /** The registry credentials in the request, encrypted; null if there are none. */
  private static @Nullable Sealed sentAuth(ActiveSwarm swarm, ApiRequest request) {
    return request
        .headers()
        .value(AUTH)
        .filter(text -> !text.isEmpty())
        .map(swarm.secrets()::seal)
        .orElse(null);
  }

  /**
   * The registry credentials in the request, or else those of the service's current or previous
   * spec, whichever the request names.
   */
  private static @Nullable Sealed auth(ActiveSwarm swarm, ApiRequest request, Service service) {
    Sealed sent = sentAuth(swarm, request);
    if (sent != null) {
      // Each encryption has another result, which would pass for new credentials.
      Sealed kept = service.registryAuth();
      return kept != null && swarm.secrets().open(kept).equals(swarm.secrets().open(sent))
          ? kept
          : sent;
    }
    return request.query().text("registryAuthFrom").equals("previous-spec")
        ? service.previousRegistryAuth()
        : service.registryAuth();
  }

  private static void requireAuthSource(ApiRequest request, Service service) {
    if (request.headers().value(AUTH).filter(text -> !text.isEmpty()).isPresent()) {
      return;
    }
    String from = request.query().text("registryAuthFrom");
    if (!AUTH_FROM.contains(from)) {
      throw new ApiException(500, "unsupported registryAuthFrom value");
    }
    if (from.equals("previous-spec") && service.previousSpec() == null) {
      throw new ApiException(500, "service does not have a previous spec");
    }
  }

  private static void requireOptions(ApiRequest request, Service service) {
    requireAuthSource(request, service);
    String rollback = request.query().text("rollback");
    if (!Set.of("", "none", "previous").contains(rollback)) {
      throw new ApiException(500, "unrecognized rollback option " + rollback);
    }
  }

  private static void requireReadable(ServiceSpec sent) {
    ErrorResponses.require(ServiceSpecs.unreadable(sent));
  }

  /**
   * Returns the spec in the form that commands take; throws {@link ApiException} if it is invalid.
   * Conflicts with other objects are checked when the command is executed.
   */
  public static ServiceSpec checked(
      SwarmView view, ServiceSpec sent, @Nullable Found<ServiceId, Service> before) {
    if (before == null) {
      requireReadable(sent);
    }
    String name = before == null ? freeName(view) : "";
    ServiceSpec spec = ServiceSpecs.stored(ServiceNetworks.resolved(view, sent), name);
    if (before != null && ServiceNetworks.changedAtOldPlace(before.value().spec(), spec)) {
      throw moved();
    }
    ErrorResponses.require(
        ServiceSpecs.invalid(before == null ? null : before.value().spec(), spec));
    ErrorResponses.require(TemplateChecks.fault(spec));
    SocketLabels socket = SocketLabels.of(spec);
    if (before == null || !socket.equals(SocketLabels.of(before.value().spec()))) {
      ErrorResponses.require(socket.checkRole(view.policy().roleNames()));
    }
    return ServiceSpecs.asked(sent, spec);
  }

  private static String freeName(SwarmView view) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    String name = ServiceNames.next(random);
    return view.serviceNamed(name).isEmpty() ? name : name + random.nextInt(1, 1_000_000);
  }

  /** Refuses predefined networks in the deprecated field of the spec. */
  private static void requireUnmoved(ServiceSpec sent) {
    List<NetworkAttachment> networks = sent.networks();
    if (networks != null
        && !networks.isEmpty()
        && PREDEFINED.contains(String.valueOf(networks.getFirst().target()))) {
      throw moved();
    }
  }

  private static ApiException moved() {
    return ErrorResponses.of(
        new SpecFault(
            true,
            Rejection.Code.UNIMPLEMENTED,
            "networks must be migrated to TaskSpec before being changed"));
  }
}
