package io.skep.ca;

import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * A peer's identity as its TLS certificate states it: O is the swarm, CN the node, OU the role. An
 * identity is never taken from the content of a message.
 */
public record Identity(ClusterId cluster, NodeId node, NodeRole role) {
  /** Reads the identity from a certificate; empty if it is not the certificate of a swarm node. */
  public static Optional<Identity> of(X509Certificate certificate) {
    Map<String, String> parts = new TreeMap<>();
    try {
      for (Rdn rdn : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (parts.put(rdn.getType(), String.valueOf(rdn.getValue())) != null) {
          return Optional.empty();
        }
      }
    } catch (InvalidNameException e) {
      return Optional.empty();
    }
    String cluster = parts.getOrDefault("O", "");
    String node = parts.getOrDefault("CN", "");
    if (cluster.isEmpty() || node.isEmpty()) {
      return Optional.empty();
    }
    return NodeRole.fromOrganizationalUnit(parts.getOrDefault("OU", ""))
        .map(role -> new Identity(new ClusterId(cluster), new NodeId(node), role));
  }

  public boolean isManager() {
    return role == NodeRole.MANAGER;
  }

  /** The same node in the worker role. Managers have all rights of workers. */
  public Identity asWorker() {
    return new Identity(cluster, node, NodeRole.WORKER);
  }
}
