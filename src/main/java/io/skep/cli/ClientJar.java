package io.skep.cli;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Writes the jar from which the CLI's JVM start-up cache is built. It has Skep's classes without
 * the manifest that lists all libraries, and picocli's in a newer class file version, because the
 * JVM does not cache Java 5 classes. Arguments: the file to write, then the jars to copy.
 */
public final class ClientJar {
  private static final ClassFile CLASSES =
      ClassFile.of(
          ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(ClientJar.class.getClassLoader())));

  private ClientJar() {}

  public static void main(String[] arguments) throws IOException {
    try (ZipOutputStream out =
        new ZipOutputStream(
            new BufferedOutputStream(Files.newOutputStream(Path.of(arguments[0]))))) {
      out.setLevel(Deflater.NO_COMPRESSION); // The release package compresses it better.
      for (String jar : List.of(arguments).subList(1, arguments.length)) {
        try (ZipFile in = new ZipFile(jar)) {
          for (ZipEntry entry :
              in.stream()
                  .filter(each -> !each.isDirectory() && !each.getName().startsWith("META-INF/"))
                  .toList()) {
            byte[] bytes = in.getInputStream(entry).readAllBytes();
            out.putNextEntry(new ZipEntry(entry.getName()));
            out.write(entry.getName().endsWith(".class") ? cacheable(bytes) : bytes);
          }
        }
      }
    }
  }

  private static byte[] cacheable(byte[] bytes) {
    ClassModel model = CLASSES.parse(bytes);
    ClassTransform upgradeVersion =
        (builder, part) ->
            builder.with(
                part instanceof ClassFileVersion
                    ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0)
                    : part);
    return model.majorVersion() >= ClassFile.JAVA_7_VERSION
        ? bytes
        : CLASSES.transformClass(
            model,
            ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                .andThen(upgradeVersion));
  }
}
