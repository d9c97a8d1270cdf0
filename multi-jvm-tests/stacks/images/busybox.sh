# shellcheck shell=bash
debian
change 'CMD ["sh"]'
