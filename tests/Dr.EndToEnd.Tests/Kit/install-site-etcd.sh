# shellcheck shell=sh
# Installs etcd on a lab machine as an installer would, with its own account and unit, and starts it without waiting.
#
# Variables: $pki            the folder of the certificates
#            $data           the data directory
#            $settings_file  the file for the settings
#            $settings       its content
#            $arguments      the arguments of etcd
# Prints:    only errors
# Exit code: that of the start

umask 022
chown -R etcd: "${pki:?}"
install -d -o etcd -g etcd /var/lib/etcd
install -d -o etcd -g etcd -m 750 "${data:?}"

cat >"${settings_file:?}" <<END
${settings?}
END
cat >/etc/systemd/system/etcd.service <<END
[Service]
Type=notify
User=etcd
EnvironmentFile=-/etc/etcd.env
ExecStart=/usr/bin/etcd ${arguments?}
Restart=always
RestartSec=3
[Install]
WantedBy=multi-user.target
END

systemctl daemon-reload
systemctl enable -q etcd
systemctl start --no-block etcd
