# shellcheck shell=bash
conda_forge traefik 3
debian
change 'ENTRYPOINT ["traefik"]'
