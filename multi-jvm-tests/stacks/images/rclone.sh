# shellcheck shell=bash
conda_forge rclone 1
debian
change 'ENTRYPOINT ["rclone"]'
