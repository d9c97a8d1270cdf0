/** Native libraries for other systems than Linux, and OpenSSL, as Skep uses the JDK's TLS. */
static final Pattern UNUSED = Pattern.compile(".*(\\.(dll|jnilib|dylib|a)|tcnative[^/]*\\.so)");

/**
 * Rewrites the jars in the arguments without compression, and without unused native libraries. The
 * package's compressor then works across all classes, and makes them half as large as zip does.
 */
void main(String[] jars) throws IOException {
  for (String name : jars) {
    Path copy = Path.of(name + ".new");
    try (ZipFile in = new ZipFile(name);
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (!UNUSED.matcher(entry.getName()).matches()) {
          ZipEntry stored = new ZipEntry(entry);
          stored.setMethod(ZipEntry.STORED);
          stored.setCompressedSize(entry.getSize());
          out.putNextEntry(stored);
          in.getInputStream(entry).transferTo(out);
        }
      }
    }
    Files.move(copy, Path.of(name), StandardCopyOption.REPLACE_EXISTING);
  }
}
