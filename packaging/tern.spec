# scripts/release/package defines the macros that begin with tern_. The tree is complete, and stripped already.
%global __os_install_post %{nil}
%global _build_id_links none
%global __provides_exclude_from ^/usr/lib/tern/
%global __requires_exclude ^(%{tern_bundled})
# The same binary gives the same package.
%global _buildhost tern.invalid
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: tern
Version: %{tern_version}
Release: 1
Summary: Highly available Kubernetes control plane
License: Apache-2.0
Requires: tzdata
Requires(pre): /usr/sbin/useradd
Requires(preun): findutils
Recommends: busybox, ca-certificates, containernetworking-plugins, curl, iproute, iptables, nftables
Recommends: (containerd or containerd.io or cri-o)
Suggests: wireguard-tools

%description
Tern is a replicated store that serves the etcd v3 API, and a Kubernetes API
server on top of it. This package includes systemd units, which it neither
enables nor starts. It recommends what a node needs.

Built from tern %{tern_build}.

%install
mkdir -p %{buildroot}/etc
cp -R %{tern_tree} %{buildroot}/usr
mv %{buildroot}/usr/share/tern/etc %{buildroot}/etc/tern
rmdir %{buildroot}/usr/share/tern

%pre
id tern >/dev/null 2>&1 ||
  useradd --system --user-group --home-dir /var/lib/tern --shell /sbin/nologin --comment "Tern control plane" tern

%post
[ -d /var/lib/tern ] || install -d -o tern -g tern -m 700 /var/lib/tern
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

%preun -f %{_topdir}/prerm

%postun -f %{_topdir}/postrm

%files
%dir /etc/tern
%config(noreplace) /etc/tern/*
/usr/bin/tern
/usr/lib/tern
/usr/lib/systemd/system/*
/usr/lib/sysusers.d/tern.conf
/usr/share/bash-completion/completions/tern
/usr/share/fish/vendor_completions.d/tern.fish
/usr/share/zsh/site-functions/_tern
%doc /usr/share/doc/tern
