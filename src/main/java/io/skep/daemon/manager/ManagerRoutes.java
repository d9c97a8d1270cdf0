package io.skep.daemon.manager;

import io.skep.access.Access;
import io.skep.api.control.ContainerAttachmentRoute;
import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.NeededImagesRoute;
import io.skep.api.control.NetworkCheckRoute;
import io.skep.api.control.OutputExchange;
import io.skep.api.control.RecordsRoute;
import io.skep.api.control.SessionRoutes;
import io.skep.api.control.SwarmJoinService;
import io.skep.api.control.ViewDigests;
import io.skep.api.forwarding.AbandonedRequests;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.api.forwarding.LeaderRoute;
import io.skep.audit.output.LastOutput;
import io.skep.ca.ExternalAuthorities;
import io.skep.daemon.peers.EngineTunnels;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.peers.NodeSystem;
import io.skep.dispatcher.SessionServer;
import io.skep.journal.SwarmJournal;
import io.skep.membership.admission.CertificateIssuer;
import io.skep.model.IdSource;
import io.skep.node.JournalLocation;
import io.skep.transport.ControlRoutes;
import io.skep.transport.JoinRoutes;
import java.util.concurrent.ExecutorService;
import org.apache.pekko.actor.typed.ActorRef;

/** Builds the routes that a manager serves to other nodes on its control port. */
record ManagerRoutes(
    NodeContext context,
    NodeSystem node,
    ManagerSystem system,
    IdSource ids,
    ExecutorService readers) {
  ControlRoutes build(
      ManagerConnections connections,
      LeaderRoute leaderRoute,
      ActorRef<SessionServer.Message> sessions,
      EngineTunnels tunnels,
      AgentRequests requests,
      LastOutput output) {
    SwarmJournal journal = system.journal();
    SwarmJoinService joinService =
        new SwarmJoinService(
            system,
            leaderRoute::leader,
            () -> leaderRoute.staleReason().isEmpty() && system.hasCurrentManagerList(),
            new CertificateIssuer(
                context.keys().vault(),
                ExternalAuthorities.of(context.credentials()),
                context.clock()),
            context.clock(),
            ids);
    connections.setFallbackIssuer(
        request ->
            system
                .view()
                .whenReached(system.length())
                .thenComposeAsync(
                    _ -> joinService.renewOwn(context.state().nodeId(), request), readers));
    AbandonedRequests abandoned = new AbandonedRequests();
    return JoinRoutes.of(joinService, context.client())
        .and(SessionRoutes.of(node.actors(), sessions, requests.logs()))
        .and(tunnels.routes())
        .and(context.relay().routes())
        .and(OutputExchange.routes(output.store(), readers))
        .and(new NetworkCheckRoute(system, requests.networkCheck()).routes())
        .and(new ViewDigests(system.view(), journal.log(), readers).routes())
        .and(
            new ManagerPromotion(
                    system,
                    context.keys(),
                    JournalLocation.configured(context.settings().all()),
                    context.clock(),
                    ids)
                .routes())
        .and(AddressChangeRoutes.routes(context, system, connections, node.actors(), sessions, ids))
        .and(new ContainerAttachmentRoute(system, context.clock(), ids).routes())
        .and(new RecordsRoute(system, context.clock()).routes())
        .and(new NeededImagesRoute(system.view(), journal, readers).routes())
        .and(abandoned.routes())
        .with(
            "*",
            ForwardedRequest.PATH + "/{rest...}",
            Access.MANAGER,
            request -> ForwardedRequest.receive(request, context.api(), journal, abandoned));
  }
}
