package io.skep.model.template;

/** An invalid template, or one that cannot be expanded. The message matches Go's. */
public final class TemplateException extends RuntimeException {
  public TemplateException(String message) {
    super(message);
  }

  public String message() {
    return String.valueOf(getMessage());
  }
}
