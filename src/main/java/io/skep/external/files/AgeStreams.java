package io.skep.external.files;

import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** Encrypts and decrypts files in the format of <a href="https://age-encryption.org/v1">age</a>. */
public final class AgeStreams {
  private AgeStreams() {}

  /** The file is not encrypted for any of the keys, or its header is damaged. */
  public static final class WrongKeyException extends IOException {
    WrongKeyException(Throwable cause) {
      super("it does not open with this key", cause);
    }
  }

  /** Returns a stream that encrypts for the public keys. Closing it completes the file. */
  public static OutputStream encrypting(OutputStream file, List<String> recipients)
      throws IOException {
    try {
      List<RecipientStanzaWriter> writers = new ArrayList<>();
      for (String key : recipients) {
        writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
      }
      return Channels.newOutputStream(
          new StandardEncryptingChannelFactory()
              .newEncryptingChannel(Channels.newChannel(file), writers));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("cannot encrypt: " + e.getMessage(), e);
    }
  }

  /** Decrypts with any of the secret keys. Reading altered data throws {@link PayloadException}. */
  public static InputStream decrypting(ReadableByteChannel file, List<String> keys)
      throws IOException {
    try {
      List<RecipientStanzaReader> readers = new ArrayList<>();
      for (String key : keys) {
        readers.add(X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key));
      }
      return Channels.newInputStream(
          new StandardDecryptingChannelFactory().newDecryptingChannel(file, readers));
    } catch (GeneralSecurityException | IllegalArgumentException | BufferUnderflowException e) {
      throw new WrongKeyException(e);
    }
  }
}
