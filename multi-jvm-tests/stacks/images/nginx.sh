# shellcheck shell=bash
debian nginx
account nginx 101 var/lib/nginx var/log/nginx
mkdir -p etc/nginx/conf.d
echo 'user nginx; error_log stderr; events {} http { access_log off; include conf.d/*.conf; }' >etc/nginx/nginx.conf
change 'CMD ["nginx", "-g", "daemon off;"]' 'EXPOSE 80'
