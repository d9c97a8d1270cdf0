import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

/** Replaces a JDK's trusted certificates. Arguments: its file cacerts, and files in PEM format. */
void main(String[] arguments) throws IOException, GeneralSecurityException {
  KeyStore store = KeyStore.getInstance("JKS"); // the format that is read without a password
  store.load(null, null);
  for (String file : Arrays.asList(arguments).subList(1, arguments.length)) {
    try (InputStream pem = Files.newInputStream(Path.of(file))) {
      for (Certificate root : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        store.setCertificateEntry("root-" + store.size(), root);
      }
    }
  }
  Path cacerts = Path.of(arguments[0]);
  Files.deleteIfExists(cacerts); // it may be a link to another's file
  try (OutputStream out = Files.newOutputStream(cacerts)) {
    store.store(out, "changeit".toCharArray());
  }
}
