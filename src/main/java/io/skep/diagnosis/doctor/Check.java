package io.skep.diagnosis.doctor;

/**
 * The result of one check of {@code skep doctor}.
 *
 * @param check the check's name
 * @param detail what was found and what to do
 */
public record Check(String check, String status, String detail) {
  static Check ok(String name, String detail) {
    return new Check(name, "ok", detail);
  }

  static Check warning(String name, String detail) {
    return new Check(name, "warning", detail);
  }

  static Check error(String name, String detail) {
    return new Check(name, "error", detail);
  }
}
