#!/bin/sh
# In place of crictl. The node has the images in /present, and reaches a registry unless /no-registry exists.
case $1 in
inspecti) grep -qsxF "$2" /present ;;
pull) [ ! -e /no-registry ] && echo "$2" >>/present ;;
*) exit 2 ;;
esac
