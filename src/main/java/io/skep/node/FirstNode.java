package io.skep.node;

import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.ca.NodeCertificate;
import io.skep.ca.RootCa;
import io.skep.model.ClusterId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.swarm.SwarmSpec;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the state and certificate of the first manager of a new or restored swarm. */
public final class FirstNode {
  private FirstNode() {}

  /** Returns the manager's initial state, with free ports for Raft and gossip. */
  public static SwarmState initialState(
      ClusterId cluster,
      AdvertiseAddress.HostPort listen,
      AdvertiseAddress.HostPort advertise,
      @Nullable String dataPathAddress)
      throws IOException {
    ListenPorts listenPorts = ListenPorts.choose(listen, advertise.host());
    return new SwarmState(
        cluster,
        new NodeId(new IdSource(new SecureRandom()).next()),
        NodeRole.MANAGER,
        true, // already a member of the Raft group
        advertise.host(),
        listen.toString(),
        advertise.port(),
        listenPorts.raft(),
        listenPorts.gossip(),
        List.of(),
        dataPathAddress);
  }

  public static void issueCertificate(
      SwarmSpec spec,
      SwarmState state,
      NodeKeys nodeKeys,
      RootCa ca,
      Meta meta,
      SecureRandom random) {
    CertificateRequest request = CertificateRequest.create(random);
    String chain =
        CertificateAuthority.of(ca.certificate(), ca.key())
            .sign(
                request.request(),
                new Identity(state.clusterId(), state.nodeId(), NodeRole.MANAGER),
                spec.certificateValidity(),
                meta.time());
    var _ =
        Credentials.create(
            nodeKeys.keyStore(), new NodeCertificate(request.key(), chain, ca.certificate()));
  }
}
