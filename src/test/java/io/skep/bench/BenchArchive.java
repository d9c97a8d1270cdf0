package io.skep.bench;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.List;

/** An archive and its keys in the directory of a benchmark. */
record BenchArchive(Path folder) {
  /** Creates the directory and the keys, unless they exist. */
  static BenchArchive in(Path folder) throws IOException, GeneralSecurityException {
    BenchArchive made = new BenchArchive(folder);
    Files.createDirectories(made.directory());
    if (!Files.exists(made.key())) {
      KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
      Files.writeString(made.recipients(), pair.getPublic() + "\n");
      Files.writeString(made.key(), pair.getPrivate() + "\n");
    }
    return made;
  }

  Path directory() {
    return folder.resolve("archive");
  }

  Path recipients() {
    return folder.resolve("recipients");
  }

  Path key() {
    return folder.resolve("key");
  }

  /** Returns the options of a JVM that set it. */
  List<String> options() {
    return List.of(
        "-Dskep.retention.archive=" + directory(),
        "-Dskep.retention.archive-recipients=" + recipients());
  }
}
