package io.skep.multijvm.careless;

/** What must hold after each step. */
enum Law {
  NEVER_EMPTY("a task never starts without its data by accident"),
  ONE_WRITER("two databases never run on one volume"),
  LAST_COPY("Skep never deletes the last copy"),
  PRUNE("a prune passes over what a service needs"),
  REPORTED("a service that has lost data is not healthy"),
  RUNS_OR_SAYS_WHY("the database runs, or its task says why it waits"),
  OWN_DATA("a team never gets the data of another"),
  SCRIPTS_WORK("a backup script can mount the volume");

  private final String text;

  Law(String text) {
    this.text = text;
  }

  Broken broken(String evidence) {
    return new Broken(this, evidence);
  }

  /** Ends a round. */
  static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Law law;

    private Broken(Law law, String evidence) {
      super("%s (%s): %s".formatted(law, law.text, evidence));
      this.law = law;
    }

    Law law() {
      return law;
    }
  }
}
