package io.skep.ca;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.model.NodeId;
import io.skep.model.spec.node.TlsInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The node's key, certificate and trusted roots. Key managers, trust managers and contexts created
 * here are live: after {@link #replace} they use the new credentials from the next handshake on.
 * Open connections stay open.
 */
public final class Credentials {
  public static final String TLS_VERSION = "TLSv1.3";

  /**
   * A session timeout longer than the maximum lifetime of a session ticket, so that the JDK sends
   * no tickets. With a ticket, a client could resume a session without showing its certificate,
   * although its node has been removed or has changed its role since.
   */
  private static final int NO_TICKETS_SECONDS = 7 * 24 * 3_600 + 1;

  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final KeyStoreFile keyStore;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final LiveKeyManager keys = new LiveKeyManager(this::currentState, this::byAlias);
  private final Set<NodeId> blockedNodes = ConcurrentHashMap.newKeySet();

  private volatile CredentialVersions versions;
  private volatile Roster roster = Roster.UNKNOWN; // the managers and the removed nodes

  /** The current credentials and the previous ones, which handshakes in progress may still use. */
  private record CredentialVersions(
      CredentialState current, @Nullable CredentialState previous, long revision) {}

  private Credentials(KeyStoreFile keyStore, CredentialState credentialState) {
    this.keyStore = keyStore;
    this.versions = new CredentialVersions(credentialState, null, 0);
  }

  /** Throws {@link PkiException} if the key store is locked, or has no matching key pair. */
  public static Credentials load(KeyStoreFile keyStore) {
    byte[] stored =
        keyStore
            .read(KeyStoreFile.NODE)
            .orElseThrow(() -> new PkiException("the key store has no node certificate"));
    try {
      return new Credentials(
          keyStore, new CredentialState(MAPPER.readValue(stored, NodeCertificate.class), 0));
    } catch (IOException e) {
      throw new UncheckedIOException("the node's certificate: " + e.getMessage(), e);
    }
  }

  /** Stores the first credentials of a node that has just created or joined a swarm. */
  public static Credentials create(KeyStoreFile keyStore, NodeCertificate nodeCertificate) {
    Credentials fresh = new Credentials(keyStore, new CredentialState(nodeCertificate, 0));
    fresh.store(nodeCertificate);
    return fresh;
  }

  /**
   * Replaces the credentials, first on disk (atomically), then for all new handshakes. Throws
   * {@link PkiException} and changes nothing if they are inconsistent or belong to another node.
   */
  public synchronized void replace(NodeCertificate next) {
    CredentialVersions before = versions;
    CredentialState credentialState = new CredentialState(next, before.revision() + 1);
    Identity oldIdentity = before.current().identity();
    Identity newIdentity = credentialState.identity();
    if (!newIdentity.node().equals(oldIdentity.node())
        || !newIdentity.cluster().equals(oldIdentity.cluster())) {
      throw new PkiException(
          "certificate of node " + newIdentity.node() + " (expected: " + oldIdentity.node() + ")");
    }
    store(next);
    versions = new CredentialVersions(credentialState, before.current(), before.revision() + 1);
    listeners.forEach(Runnable::run);
  }

  /** Replaces the trusted roots (PEM), and keeps the key and the certificate. */
  public synchronized void replaceRoots(String roots) {
    NodeCertificate current = nodeCertificate();
    if (!current.trust().equals(roots)) {
      replace(new NodeCertificate(current.key(), current.chain(), roots));
    }
  }

  private void store(NodeCertificate nodeCertificate) {
    try {
      keyStore.write(KeyStoreFile.NODE, MAPPER.writeValueAsBytes(nodeCertificate));
    } catch (IOException e) {
      throw new UncheckedIOException("the node's certificate: " + e.getMessage(), e);
    }
  }

  /**
   * Stores the list of managers and removed nodes that a manager has sent. Removed nodes are
   * refused on every port from now on, whatever their certificate says. This is permanent, because
   * node IDs are never reused.
   */
  public synchronized void updateRoster(Roster received) {
    blockNodes(received.removed());
    roster = received.index() < roster.index() ? roster : received;
  }

  public Roster roster() {
    return roster;
  }

  public void blockNodes(Collection<NodeId> nodes) {
    blockedNodes.addAll(nodes);
  }

  /** Adds a listener that runs after each {@link #replace}, on its thread; it must not block. */
  public void onReplace(Runnable listener) {
    listeners.add(listener);
  }

  public Identity identity() {
    return currentState().identity();
  }

  /** The current key, certificate and roots as PEM. Contains the private key. */
  public NodeCertificate nodeCertificate() {
    return currentState().nodeCertificate();
  }

  /** The trusted roots and the certificate's issuer, as the node reports them to the managers. */
  public TlsInfo tlsInfo() {
    return currentState().tlsInfo();
  }

  /** The number of replacements so far. */
  public long revision() {
    return versions.revision();
  }

  public Instant notBefore() {
    return currentState().leaf().getNotBefore().toInstant();
  }

  public Instant notAfter() {
    return currentState().leaf().getNotAfter().toInstant();
  }

  public boolean isValidAt(Instant time) {
    return !time.isBefore(notBefore()) && time.isBefore(notAfter());
  }

  public X509ExtendedKeyManager keyManager() {
    return keys;
  }

  /** At each handshake, accepts only nodes of this swarm that are allowed and not removed. */
  public X509ExtendedTrustManager trustManager(Predicate<Identity> allowed) {
    return new LiveTrustManager(this::currentState, unlessRemoved(allowed));
  }

  /** Narrows a predicate to the nodes that have not been removed. */
  public Predicate<Identity> unlessRemoved(Predicate<Identity> allowed) {
    return peer -> !blockedNodes.contains(peer.node()) && allowed.test(peer);
  }

  /** A client or server context. Sessions cannot be resumed, so each connection is checked. */
  public SSLContext context(Predicate<Identity> allowed) {
    return context(keys, trustManager(allowed));
  }

  /**
   * Like {@link #context}, but open connections also fail as soon as the peer is removed or no
   * longer allowed. The context creates engines only, no sockets.
   */
  public SSLContext revocableContext(Predicate<Identity> allowed) {
    return new RevocableSslContext(context(allowed), unlessRemoved(allowed));
  }

  static SSLContext context(@Nullable KeyManager keys, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance(TLS_VERSION);
      context.init(
          keys == null ? null : new KeyManager[] {keys},
          new TrustManager[] {trust},
          new SecureRandom());
      context.getClientSessionContext().setSessionTimeout(1);
      context.getServerSessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(TLS_VERSION + " is not available in this JDK", e);
    }
  }

  /** A server engine that only speaks TLS 1.3 and requests a certificate without requiring one. */
  public static SSLEngine serverEngine(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(new String[] {TLS_VERSION});
    engine.setWantClientAuth(true);
    return engine;
  }

  public static SSLEngine clientEngine(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {TLS_VERSION});
    return engine;
  }

  private CredentialState currentState() {
    return versions.current();
  }

  private @Nullable CredentialState byAlias(String alias) {
    CredentialVersions snapshot = versions;
    if (snapshot.current().alias().equals(alias)) {
      return snapshot.current();
    }
    CredentialState previous = snapshot.previous();
    return previous != null && previous.alias().equals(alias) ? previous : null;
  }
}
