services:
  included:
    {image: busybox, command: [sleep, "9999"], stop_signal: SIGKILL, restart: always, secrets: [own]}
secrets:
  own: {environment: OWN}
