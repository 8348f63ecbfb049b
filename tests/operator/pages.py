"""Runs documented kubectl and helm commands against the test's control plane."""

import shlex
import sys

import kube

sys.path.append(str(kube.ROOT / "tests/cluster"))

from printed import DOCS, Reader  # noqa: E402  (the path comes first)

NAME_IN_USE = "name that is still in use"


def open_page(k, name):
    """The page's text, and a Reader in a directory that has the checkout's charts."""
    images = k.kubelet.images
    images["registry.test/konsul:1.0.0"] = images["konsul:2"]
    images["registry.test/konsul-operator:1.0.0"] = images["konsul-operator:1.0.0"]
    (k.directory / "cmd").symlink_to(kube.ROOT / "cmd")

    def kubectl():
        """The stand-in kubelet does not serve `kubectl exec`, so this function enters the container."""
        cases = "".join(
            f'"exec {pod.name} -- "* | "exec {pod.name} -c {container.spec["name"]} -- "*) '
            f'until [ "$1" = -- ]; do shift; done; {shlex.join(container.inside())} "${{@:2}}";; '
            for pod in k.kubelet.running("")
            if (container := pod.main[0]).running()
        )
        return (
            f'kubectl() {{ local words="$*"; case "${{words#-n {kube.NAMESPACE} }}" in '
            f'{cases} *) command kubectl "$@";; esac; }}'
        )

    env = {**k.env, "PATH": f"{images['konsul:2'][0]}:{k.env['PATH']}"}
    text = (DOCS / name).read_text().replace("REGISTRY", "registry.test")
    return text, Reader(kubectl, cwd=k.directory, env=env)
