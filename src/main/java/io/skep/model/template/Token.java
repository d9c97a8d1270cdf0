package io.skep.model.template;

/** A token of an action (a part of a Go template in double braces), with its template offset. */
record Token(Kind kind, String text, int offset) {
  enum Kind {
    /** {@code .Name}, including the dot. */
    FIELD,
    /** A single dot. */
    DOT,
    /** The name of a function, or a keyword. */
    NAME,
    /** A string literal, without its quotes. */
    STRING,
    NUMBER,
    PIPE,
    LEFT_PAREN,
    RIGHT_PAREN,
    /** {@code $}, the template's root value. */
    ROOT
  }
}
