package io.skep.daemon.manager;

import io.skep.access.Access;
import io.skep.api.control.AuditRecordsRoute;
import io.skep.api.control.ContainerAttachmentRoute;
import io.skep.api.control.ManagerPromotion;
import io.skep.api.control.NeededImagesRoute;
import io.skep.api.control.NetworkCheckRoute;
import io.skep.api.control.OutputExchange;
import io.skep.api.control.SessionRoutes;
import io.skep.api.control.StateDigestRoutes;
import io.skep.api.control.SwarmJoinService;
import io.skep.api.forwarding.AbandonedRequests;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.api.forwarding.LeaderRoute;
import io.skep.audit.output.FailedTaskOutput;
import io.skep.ca.ExternalCaClients;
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
    ExecutorService diskExecutor) {
  ControlRoutes build(
      ManagerConnections connections,
      LeaderRoute leaderRoute,
      ActorRef<SessionServer.Message> sessions,
      EngineTunnels tunnels,
      AgentRequests agentRequests,
      FailedTaskOutput failedTaskOutput) {
    SwarmJournal journal = system.journal();
    // The lambda tells whether this manager's state is current enough to answer joining nodes.
    SwarmJoinService joinService =
        new SwarmJoinService(
            system,
            leaderRoute::leader,
            () -> leaderRoute.staleReason().isEmpty() && system.hasCurrentManagerList(),
            new CertificateIssuer(
                context.keys().secretCipher(),
                ExternalCaClients.of(context.credentials()),
                context.clock()),
            context.clock(),
            ids);
    // If the leader cannot renew this manager's certificate, the manager signs it itself.
    connections.setFallbackIssuer(
        request ->
            system
                .view()
                .whenReached(system.lastIndex())
                .thenComposeAsync(
                    _ -> joinService.renewOwnCertificate(context.state().nodeId(), request),
                    diskExecutor));
    AbandonedRequests abandoned = new AbandonedRequests(); // requests whose clients left
    return JoinRoutes.of(joinService, context.client())
        .and(SessionRoutes.of(node.actors(), sessions, agentRequests.logs()))
        .and(tunnels.routes())
        .and(context.transferRelay().routes())
        .and(OutputExchange.routes(failedTaskOutput.store(), diskExecutor))
        .and(new NetworkCheckRoute(system, agentRequests.networkCheck()).routes())
        .and(new StateDigestRoutes(system.view(), journal.log(), diskExecutor).routes())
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
        .and(new AuditRecordsRoute(system, context.clock()).routes())
        .and(new NeededImagesRoute(system.view(), journal, diskExecutor).routes())
        .and(abandoned.routes())
        .with(
            "*",
            ForwardedRequest.PATH + "/{rest...}",
            Access.MANAGER,
            request -> ForwardedRequest.receive(request, context.api(), journal, abandoned));
  }
}
