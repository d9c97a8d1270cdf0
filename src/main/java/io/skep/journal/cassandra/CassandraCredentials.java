package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.auth.PlainTextAuthProviderBase;
import com.datastax.oss.driver.api.core.metadata.EndPoint;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The user name and password for Cassandra, from a file with the lines {@code username = ...} and
 * {@code password = ...}, or from the environment. They are read again for each connection, so that
 * a changed password needs no restart. They are never stored, and no message contains them.
 */
final class CassandraCredentials extends PlainTextAuthProviderBase {
  static final String USERNAME_VARIABLE = "SKEP_CASSANDRA_USERNAME";
  static final String PASSWORD_VARIABLE = "SKEP_CASSANDRA_PASSWORD";

  /** Stripped from user names, since editors hide them; not from passwords, which may have them. */
  private static final String TRAILING_BLANKS = "(?m)(?<!\\\\)[ \\t]+$";

  private final Optional<Path> file;
  private final Map<String, String> environment;

  CassandraCredentials(Optional<Path> file, Map<String, String> environment) {
    super("skep");
    this.file = file;
    this.environment = Map.copyOf(environment);
  }

  static boolean isConfigured(Optional<Path> file, Map<String, String> environment) {
    return file.isPresent() || environment.containsKey(USERNAME_VARIABLE);
  }

  @Override
  protected Credentials getCredentials(EndPoint endPoint, String authenticator) {
    if (file.isEmpty()) {
      return credentials(
          endPoint, environment.get(USERNAME_VARIABLE), environment.get(PASSWORD_VARIABLE));
    }
    try {
      var text = TextFile.read(file.get());
      return credentials(
          endPoint,
          value(text.replaceAll(TRAILING_BLANKS, ""), "username"),
          value(text, "password"));
    } catch (IOException e) {
      throw new AuthenticationException(endPoint, String.valueOf(e.getMessage()), e);
    } catch (IllegalArgumentException e) {
      throw new AuthenticationException(
          endPoint, file.get() + " cannot be read: " + e.getClass().getSimpleName(), e);
    }
  }

  private static @Nullable String value(String text, String key) throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(text));
    return properties.getProperty(key);
  }

  private Credentials credentials(
      EndPoint endPoint, @Nullable String name, @Nullable String password) {
    if (name == null || password == null) {
      throw new AuthenticationException(
          endPoint,
          file.map(path -> path + ": no username or password (expected: a line for each)")
              .orElse(USERNAME_VARIABLE + " and " + PASSWORD_VARIABLE + ": not both set"));
    }
    return new Credentials(name.toCharArray(), password.toCharArray());
  }
}
