package io.skep.ca;

import java.security.SecureRandom;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates TLS engines that work only while the peer's identity is allowed. No sockets. */
final class RevocableSslContext extends SSLContext {
  RevocableSslContext(SSLContext context, Predicate<Identity> allowed) {
    super(new Spi(context, allowed), context.getProvider(), context.getProtocol());
  }

  private static final class Spi extends SSLContextSpi {
    private final SSLContext context;
    private final Predicate<Identity> allowed;

    Spi(SSLContext context, Predicate<Identity> allowed) {
      this.context = context;
      this.allowed = allowed;
    }

    @Override
    protected void engineInit(
        KeyManager @Nullable [] keys,
        TrustManager @Nullable [] trust,
        @Nullable SecureRandom random) {
      throw new IllegalStateException("the context is already initialized");
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return new RevocableSslEngine(context.createSSLEngine(), allowed);
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return new RevocableSslEngine(context.createSSLEngine(host, port), allowed);
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      throw new UnsupportedOperationException("engines only");
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      throw new UnsupportedOperationException("engines only");
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return context.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return context.getClientSessionContext();
    }
  }
}
