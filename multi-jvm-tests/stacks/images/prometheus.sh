# shellcheck shell=bash
debian prometheus
account nobody 65534 prometheus
change 'USER nobody' 'WORKDIR /prometheus' 'ENTRYPOINT ["prometheus"]'
