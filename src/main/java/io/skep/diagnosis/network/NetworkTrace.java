package io.skep.diagnosis.network;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Optional;

/** Traces a connection hop by hop, in the managers' state and the nodes' kernel settings. */
final class NetworkTrace {
  private final KnownNetworks networks; // the managers' network state
  private final AgentQuestions agents; // sends queries to nodes
  private final NetworkCheck check; // has the nodes send probes to each other
  private final Trace trace = new Trace(); // the steps; fail(node, text) takes "" for no node

  private NetworkTrace(SwarmView view, AgentQuestions agents, NetworkCheck check) {
    this.networks = new KnownNetworks(view);
    this.agents = agents;
    this.check = check;
  }

  /** Returns the steps up to the first that fails. Blocks for a few seconds. */
  static List<TraceStep> of(
      SwarmView view, TraceEnd from, TraceEnd to, AgentQuestions agents, NetworkCheck check) {
    NetworkTrace tracer = new NetworkTrace(view, agents, check);
    tracer.run(from, to);
    return tracer.trace.steps();
  }

  private void run(TraceEnd from, TraceEnd to) {
    Optional<ServiceEndpoint> published =
        to instanceof TraceEnd.OfPort port
            ? networks.serviceOnMeshPort(port.protocol(), port.number())
            : Optional.empty();
    if (to instanceof TraceEnd.OfPort port) {
      if (published.isEmpty()) {
        trace.fail("", "no service publishes port " + port.number() + "/" + port.protocol());
      } else {
        new PortTrace(networks, agents, check, trace).run(published.get(), port);
      }
    } else if (from instanceof TraceEnd.ExternalClient) {
      fromOutside(to);
    } else {
      betweenContainers(from, to);
    }
  }

  private void fromOutside(TraceEnd to) {
    String service =
        switch (to) {
          case TraceEnd.OfService of -> of.id().value();
          case TraceEnd.OfTask of ->
              networks.task(of.id()).map(Task::serviceId).map(ServiceId::value).orElse("");
          case TraceEnd.OfContainer of -> "";
          case TraceEnd.OfPort of -> "";
          case TraceEnd.ExternalClient outside -> "";
        };
    ServiceEndpoint found = networks.service(service).orElse(null);
    if (found == null || found.ports().isEmpty()) {
      trace.fail(
          "",
          "it publishes no port in the routing mesh: docker service update --publish-add PORT:TARGET SERVICE");
      return;
    }
    found.ports().stream()
        .map(
            port ->
                new TraceEnd.OfPort(
                    KnownNetworks.protocolOrTcp(port.protocol()), port.publishedPort()))
        .findFirst()
        .ifPresent(port -> new PortTrace(networks, agents, check, trace).run(found, port));
  }

  private void betweenContainers(TraceEnd from, TraceEnd to) {
    TaskEndpoint client = findEndpoint(from).orElse(null);
    if (client == null) {
      return;
    }
    ContainerTrace containerTrace = new ContainerTrace(networks, agents, check, trace, client);
    if (to instanceof TraceEnd.OfService service) {
      String name =
          networks
              .view()
              .service(service.id())
              .map(Versioned::value)
              .map(each -> each.name())
              .orElse("");
      networks
          .service(service.id().value())
          .ifPresentOrElse(
              containerTrace::toService, () -> trace.fail("", name + " is in no overlay network"));
    } else {
      findEndpoint(to).ifPresent(containerTrace::toContainer);
    }
  }

  /** Returns the endpoint; for a task without a ready one, adds a failed step instead. */
  private Optional<TaskEndpoint> findEndpoint(TraceEnd end) {
    if (end instanceof TraceEnd.OfTask(TaskId id)) {
      Optional<TaskEndpoint> endpoint = networks.endpoint(id.value());
      if (endpoint.filter(TaskEndpoint::ready).isEmpty()) {
        Task task = networks.task(id).orElseThrow();
        boolean runs = task.state() == TaskState.RUNNING;
        String state = KnownNetworks.describeState(task);
        trace.fail("", runs && endpoint.isEmpty() ? state + ", but in no overlay network" : state);
        return Optional.empty();
      }
      return endpoint;
    }
    return end instanceof TraceEnd.OfContainer(String id)
        ? networks.endpoint(id)
        : Optional.empty();
  }
}
