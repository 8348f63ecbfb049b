// Package status sets kstatus-compatible conditions. It changes only the struct: callers compare
// the result with the stored status and write nothing if they are equal.
package status

import (
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"konsul.io/cmd/konsul-operator/api/v1alpha1"
)

const maxMessage = 2048

// Ready reports that the generation is fully applied.
func Ready(s *v1alpha1.Status, generation int64, reason, message string) {
	set(s, generation, v1alpha1.Ready, reason, message)
}

// Reconciling reports work in progress, or a failure that is expected to pass.
func Reconciling(s *v1alpha1.Status, generation int64, reason, message string) {
	set(s, generation, v1alpha1.Reconciling, reason, message)
}

// Stalled reports a failure that needs a change by the user.
func Stalled(s *v1alpha1.Status, generation int64, reason, message string) {
	set(s, generation, v1alpha1.Stalled, reason, message)
}

func set(s *v1alpha1.Status, generation int64, state, reason, message string) {
	if len(message) > maxMessage {
		message = message[:maxMessage] + "..."
	}
	s.ObservedGeneration = generation
	for _, kind := range []string{v1alpha1.Ready, v1alpha1.Reconciling, v1alpha1.Stalled} {
		condition := metav1.Condition{
			Type: kind, Status: metav1.ConditionTrue, ObservedGeneration: generation,
			Reason: reason, Message: strings.ToValidUTF8(message, "?"),
		}
		if kind != state {
			if kind != v1alpha1.Ready {
				meta.RemoveStatusCondition(&s.Conditions, kind)
				continue
			}
			condition.Status = metav1.ConditionFalse
		}
		meta.SetStatusCondition(&s.Conditions, condition)
	}
}
